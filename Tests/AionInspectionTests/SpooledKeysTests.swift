import AionInspection
import AionModel
import AionPlane
import Testing

@Suite("Keys that wait in a temporary file")
struct SpooledKeysTests {
  private func listing(of plane: InMemoryControlPlane) async throws -> SpooledKeys {
    var follower = MetadataFollower(
      of: MetadataQuery(prefix: MetadataKey(database: .cluster, bytes: [1])), on: plane)
    return try await follower.list(into: SpooledKeys.self)
  }

  private func edits(from earlier: SpooledKeys, to later: SpooledKeys) throws -> [[UInt8]: [UInt8]?]
  {
    var edits: [[UInt8]: [UInt8]?] = [:]
    try later.forEachEdit(since: earlier) { edits.updateValue($0.value, forKey: $0.key) }
    return edits
  }

  /// With the long values, the pages go into the file, and the changes into new pages.
  @Test("They follow random edits, and tell their differences", arguments: [10, 200_000])
  func randomEdits(length: Int) async throws {
    var random = SplitMix64(seed: UInt64(length))
    let plane = InMemoryControlPlane()
    func write() async throws -> (edit: MetadataChange.Edit, index: LogIndex) {
      let (key, byte) = ([1, UInt8.random(in: 0..<60, using: &random)], random.next() as UInt8)
      let value = byte < 64 ? nil : [UInt8](repeating: byte, count: length)
      let applied = try await plane.propose(
        value.map { .putMetadata(key, value: $0) } ?? .deleteMetadata(key))
      return (MetadataChange.Edit(key: key, value: value), applied.index)
    }
    for _ in 0..<80 { _ = try await write() }
    let first = try await listing(of: plane)
    let stored = try edits(from: SpooledKeys(), to: first)
    #expect(stored.count == plane.snapshot().metadataRecords.count)
    var followed = first
    var expected: [[UInt8]: [UInt8]?] = [:]
    for _ in 0..<120 {
      let (edit, index) = try await write()
      try followed.apply([edit], at: index)
      expected.updateValue(edit.value, forKey: edit.key)
    }
    let last = try await listing(of: plane)
    #expect(try edits(from: followed, to: last).isEmpty)
    expected = expected.filter { $0.value != nil || stored[$0.key] != nil }
    let isExpected = try edits(from: first, to: last) == expected
    #expect(isExpected)
  }
}
