import AionCatalog
import AionInspection
import AionModel
import AionText
import Testing

@Suite("The write at the end of a member's log")
struct NewestWriteTests {
  private let shop: Workshop

  /// Entry 2 is overwritten, and the log does not say whether its successor was committed.
  init() throws {
    shop = try Workshop(founders: [1, 2, 3])
    try shop.write(Workshop.node("a"))
    try shop.write(Workshop.node("b"), commit: 1)
    try shop.write([CommandBatch(.removeNode("a"))], from: 2, term: 2)
  }

  @Test("The history has it, marked as a dump marks it")
  func history() throws {
    var events: [ObjectEvent] = []
    _ = try ObjectHistory(of: [.node("a"), .node("b")], in: try shop.data()) { events.append($0) }
    #expect(events.map(\.index) == [1, 2])
    #expect(events.map { $0.words.contains("not known to be committed: ") } == [false, true])
    #expect(events.map { $0.fields.description.contains(#""committed":true"#) } == [true, false])
  }

  @Test("The newest state has it and says so; an earlier one is not marked")
  func state() throws {
    func state(at moment: Moment?) throws -> StateAtMoment {
      try StateAtMoment(of: try shop.data(), at: moment, includesUndecided: true)
    }
    for moment in [nil, .index(2), .time(Workshop.time(9))] as [Moment?] {
      #expect(try state(at: moment).snapshot.nodes().isEmpty)
      #expect(try state(at: moment).words.hasPrefix("not known to be committed: entry 2"))
    }
    for moment in [.index(1), .time(Workshop.time(1))] as [Moment] {
      #expect(try state(at: moment).words.hasPrefix("entry 1"))
    }
    #expect(try StateAtMoment(of: try shop.data(), at: nil).snapshot.applied == 1)
  }

  @Test(
    "A member of several does not confirm a moment after its log", arguments: [[1], [1, 2, 3]])
  func afterTheEnd(founders: [ReplicaID]) throws {
    let shop = try Workshop(founders: founders)
    try shop.write(Workshop.node("a"), Workshop.node("b"), commit: 2)
    func isUnconfirmed(at moment: Moment?) throws -> Bool {
      try StateAtMoment(of: try shop.data(), at: moment, includesUndecided: true).backup()
        .isUnconfirmed
    }
    #expect(try isUnconfirmed(at: nil) == (founders.count > 1))
    #expect(try isUnconfirmed(at: .time(Workshop.time(9))) == (founders.count > 1))
    #expect(try !isUnconfirmed(at: .index(2)) && !isUnconfirmed(at: .time(Workshop.time(1))))
  }

  @Test("The backup of a moment has its time and cluster, and is unconfirmed if it has that write")
  func backup() throws {
    for index in [1, 2] as [LogIndex] {
      let state = try StateAtMoment(of: try shop.data(), at: .index(index), includesUndecided: true)
      let backup = try CatalogBackup(decoding: try state.backup().encoded())
      #expect(backup.snapshot.applied == index && backup.snapshot.digest == state.snapshot.digest)
      #expect(
        backup.savedAt == Workshop.time(Int64(index.rawValue)) && backup.cluster == 0xA10_0001)
      #expect(backup.isUnconfirmed == (index == 2))
    }
    #expect(throws: UnknownState.self) {
      try StateAtMoment(of: try shop.data(), at: .index(0)).backup()
    }
  }
}
