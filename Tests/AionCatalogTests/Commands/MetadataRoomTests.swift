import AionCatalog
import AionModel
import TestSupport
import Testing

@Suite("The room for metadata")
struct MetadataRoomTests {
  var machine: Machine

  /// The one entry, of database 2, takes 200 bytes.
  init() throws {
    machine = try .shop(with: .raiseFeatureLevel(to: 6))
    try machine.apply(.putMetadata([1], value: [UInt8](repeating: 0, count: 71), in: 2))
  }

  private func full(_ asked: Int, _ room: Int) -> ClusterError {
    Refusals.overLimit(("bytes of all metadata", asked, room))
  }

  @Test("A put that would pass it is refused, until it is raised")
  mutating func puts() throws {
    #expect(try machine.bumps(of: .setMetadataRoom(328)) == .state)
    #expect(try machine.bumps(of: .setMetadataRoom(328)) == .nothing)
    #expect(machine.refusal(of: .putMetadata([2], value: [])) == full(329, 328))
    try machine.apply(.setMetadataRoom(329), .putMetadata([2], value: []))
  }

  @Test("It cannot be below the use, or above the maximum", arguments: [-1, 199, (2 << 30) + 1])
  mutating func bounds(room: Int) throws {
    #expect(machine.words(refusing: .setMetadataRoom(ByteCount(room))).hasPrefix("ZA003"))
    try machine.apply(.setMetadataRoom(200), .setMetadataRoom(.gibibytes(2)))
  }

  @Test("An undrop, and the plan of a restore, need room for the keys that come back")
  mutating func returning() throws {
    let backup = CatalogBackup(machine.snapshot, savedAt: nil, cluster: nil)
    let name = try #require(machine.snapshot.database(2)?.name)
    try machine.apply(.dropKeeping(.database(2)), .setMetadataRoom(199))
    #expect(machine.refusal(of: .undrop(.database(2))) == full(200, 199))
    let state = machine.snapshot
    #expect(throws: full(200, 199)) { try DatabaseRestoration(of: name, from: backup, into: state) }
  }

  @Test("A backup has it", arguments: [0, 999])
  mutating func encoding(room: Int) throws {
    try machine.apply(.deleteMetadata([1], in: 2), .setMetadataRoom(ByteCount(room)))
    let bytes = CatalogBackup(machine.snapshot, savedAt: nil, cluster: nil).encoded()
    #expect(try CatalogBackup(decoding: bytes).snapshot.metadataRoom == ByteCount(room))
  }
}

extension CommandRow {
  static let room = CommandRow(weight: 3) { .setMetadataRoom(.gibibytes(1 + $0.small(3))) }
    .sample(
      .setMetadataRoom(.gibibytes(2)), "set the room for metadata to 2 GiB",
      #"{"kind":"setMetadataRoom","to":2147483648}"#)
}
