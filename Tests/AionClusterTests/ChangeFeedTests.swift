import AionCatalog
import AionCluster
import Testing

@Suite("The feed of changes keeps bytes while nobody reads it")
struct ChangeFeedTests {
  // Two different batches, so that a reader can tell which of them was kept.
  private static let decoded = CommandBatch(.upsertRole(ClusterRoleDescriptor(name: "decoded")))
  private static let encoded = CommandBatch(.upsertRole(ClusterRoleDescriptor(name: "encoded")))

  private let feed = ChangeFeed(after: LogIndex(0), limit: 10_000)

  private func publish(_ indices: ClosedRange<UInt64>) {
    let changes = indices.map {
      Change(at: LogIndex($0), batch: Self.decoded, outcome: .failure(.closed))
    }
    feed.publish(
      changes, encoded: Array(repeating: Self.encoded.encoded(), count: changes.count),
      times: changes.map(\.proposedAt), through: LogIndex(indices.upperBound))
  }

  @Test("After a read it keeps 4,096 changes decoded, and then bytes again")
  func followsItsReaders() async throws {
    publish(1...1)
    #expect(try await feed.page(from: LogIndex(1)).changes.map(\.batch) == [Self.encoded])
    publish(2...4_098)
    let last = try await feed.page(from: LogIndex(4_097)).changes
    #expect(last.map(\.batch) == [Self.decoded, Self.encoded])
  }
}
