import AionLog
import AionModel
import AionNode
import Testing

@Suite("The files that snapshots leave on the disks of a group")
struct GroupSnapshotFileTests {
  /// Has member 3 miss sixty writes and a snapshot of the leader.
  private func lag(_ group: Group, from first: Int) throws {
    group.crash(3)
    try group.write(first..<first + 60)
    group.with(1) { $0.node.requestSnapshot(effects: &$0.effects) }
    group.with(1) { _ in }
  }

  private func founded(_ count: Int = 3, history: ByteCount = .zero) throws -> Group {
    var options = NodeOptions.grouped
    (options.snapshotChunk, options.snapshotWindow) = (48, 144)
    options.log.historySize = history
    let group = try Group.founded(count, options: options)
    group.lead(by: 1)
    return group
  }

  private func files(_ kind: String, of member: Member) -> [String] {
    member.disk.paths.filter { $0.hasSuffix(kind) }.sorted()
  }

  @Test(
    "A follower removes the files that an installed snapshot supersedes, except for its history",
    arguments: [ByteCount.zero, 1, .mebibytes(1)])
  func superseded(history: ByteCount) throws {
    let group = try founded(history: history)
    let first = try #require(files(".log", of: group[3]).first)
    for round in 0..<4 {
      try lag(group, from: round * 60)
      try group.reopen(3, of: 3)
      group.settle()
      try #require(group[3].installed.last == group[1].status.snapshot)
    }
    #expect(files(".snap", of: group[3]).count == (history > 1 ? 4 : 2))
    #expect(files(".log", of: group[3]).contains(first) == (history > 1))
    group.crash(3)
    try group.reopen(3, of: 3)
    #expect(!group.isRecovering(3) && group.digests.count == 1)
  }

  @Test("A snapshot that has replaced another is replaced too, if it is lost after a transfer")
  func secondLoss() throws {
    let group = try founded(5)
    group.crash(4)
    try lag(group, from: 0)
    for member in [3, 4] as [ReplicaID] {
      for path in files(".snap", of: group[1]) { group[1].disk.removeFile(at: path) }
      try group.reopen(member, of: 5)
      group.settle()
      #expect(group[member].installed.count == 1, "member \(member)")
    }
  }

  @Test(
    "A part of a snapshot is removed if the log has come instead; after a restart, with a snapshot",
    arguments: [false, true])
  func abandoned(restarts: Bool) throws {
    let group = try founded()
    try lag(group, from: 0)
    group.loses = { envelope in
      guard case .snapshotChunk(let chunk) = envelope.body else { return false }
      return chunk.offset > 100
    }
    try group.reopen(3, of: 3)
    group.run(ticks: 5)
    try #require(files(".part", of: group[3]).count == 1)
    if restarts { group.crash(3) }
    group.lead(by: 2)
    if restarts { try group.reopen(3, of: 3) }
    group.settle()
    try #require(group[3].installed.isEmpty && group.digests.count == 1)
    if restarts { group.with(3) { $0.node.requestSnapshot(effects: &$0.effects) } }
    group.run(ticks: 1)
    #expect(files(".part", of: group[3]).isEmpty)
  }
}
