import AionRPC
import Testing

@Suite("A member keeps the state of a reader", .timeLimit(.minutes(5)))
struct PinnedStateTests {
  private let numbers = Keyspace<Int>("n/")
  private let shared = SharedPlane()
  private let pins = PinnedStates()

  private func withClient(_ body: (RemoteControlPlane) async throws -> Void) async throws {
    shared.apply(CommandBatch(.raiseFeatureLevel(to: .newest)))
    let server = OperationServer(SharedReplica(plane: shared, replica: 1, pins: pins))
    let endpoint = try await Endpoint.start(
      for: TestHost(1) { await server.serve($0, for: $1, through: $2) })
    try await body(RemoteControlPlane(to: endpoint))
    await endpoint.close()
  }

  /// Gives all of so many keys the same value.
  private func fill(_ count: Int, with value: Int) {
    let text = Array("\(value)".utf8)
    shared.apply(CommandBatch((0..<count).map { .putMetadata(Array("n/\($0)".utf8), value: text) }))
  }

  private func letRest(for seconds: Int) {
    for _ in 0..<seconds { pins.review { shared.snapshot } }
  }

  @Test("A transaction that only reads runs once, although all that it reads keeps changing")
  func once() async throws {
    try await withClient { plane in
      fill(100, with: 1)
      let sum = try await plane.atomically(attempts: 1) { edit in
        var sum = 0
        for key in 0..<100 {
          sum += try await edit.get("\(key)", from: numbers) ?? 0
          fill(100, with: 2)
          letRest(for: PinnedStates.longestRest)
        }
        return sum
      }
      #expect(sum == 100)
    }
  }

  @Test(
    "If its state is lost, it runs again only after a change of what it has read",
    arguments: [2, 100], [false, true])
  func lost(reads: Int, isChanged: Bool) async throws {
    try await withClient { plane in
      fill(reads, with: 1)
      var attempts = 0
      let values = try await plane.atomically { edit in
        attempts += 1
        var values: Set<Int?> = []
        for key in 0..<reads {
          if key == reads - 1, attempts == 1 {
            shared.apply(CommandBatch(.putMetadata([1], value: [])))
            if isChanged { fill(reads, with: 2) }
            letRest(for: PinnedStates.longestRest + 1)
          }
          values.insert(try await edit.get("\(key)", from: numbers))
        }
        return values
      }
      #expect(values == [isChanged ? 2 : 1])
      #expect(attempts == (isChanged ? 2 : 1))
    }
  }

  @Test("Readers that follow each other keep one state between them")
  func tickets() async throws {
    try await withClient { plane in
      for value in 0..<10 {
        fill(1, with: value)
        let read = try await plane.atomically { try await $0.get("0", from: numbers) }
        #expect(read == value)
      }
      #expect(pins.count == 1)
    }
  }
}
