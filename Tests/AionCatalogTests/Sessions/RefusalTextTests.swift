import AionCatalog
import AionModel
import AionWire
import Foundation
import Testing

@Suite("Refusals whose texts are part of the state")
struct RefusalTextTests {
  struct Sample: Sendable, CustomTestStringConvertible {
    /// The function of `ClusterError` that makes the refusal.
    let name: String
    let sqlState: String
    let message: String
    /// What was applied before the refused command.
    var before: [Command] = []
    let refused: Command

    var testDescription: String { name }
  }

  /// The texts stand here once more, because no release may change them.
  static let samples = [
    Sample(
      name: "needsFeatureLevel", sqlState: "0A000",
      message: "this needs feature level 1, the group is at 0; once every member runs this "
        + "release, raise it with aionctl upgrade --apply",
      refused: .removeShard(SampleCommands.key)),
    Sample(
      name: "reservedDatabase", sqlState: "42939",
      message: "database 1 is another one in each cluster; restore it under a new id",
      before: [.raiseFeatureLevel(to: 1)],
      refused: .restoreDatabase(DatabaseDescriptor(id: 1, name: "sales", owner: "app"))),
  ]

  @Test("A session stores the same text in every release", arguments: samples)
  func texts(sample: Sample) throws {
    var machine = Machine()
    try machine.apply(CommandBatch(sample.before + [.openSession]))
    let outcome = machine.state.apply(
      CommandBatch(
        [sample.refused], stamp: SessionStamp(session: 1, sequence: 1, answeredBelow: 1)),
      at: machine.snapshot.applied.next)
    let why: Comment = """
      The text of \(sample.name) has changed. Sessions store it in the replicated state, and it \
      goes into the digest: members of two releases would no longer have the same state. Restore \
      the text. For a better one, add another refusal, used from a new feature level on.
      """
    let refusal = ClusterError.other(sqlState: sample.sqlState, message: sample.message)
    #expect(outcome == .failure(refusal), why)
    var stored = WireWriter()
    stored.message(2) {
      $0.string(1, sample.sqlState)
      $0.string(2, sample.message)
    }
    let kept = machine.snapshot.replies(of: 1, through: 1).map(\.value.record.encoded)
    #expect(kept == [stored.bytes], why)
  }

  @Test("Every refusal of this kind is among the samples")
  func complete() throws {
    let text = try String(contentsOf: Self.sources.appending(path: Self.home), encoding: .utf8)
    let made = text.matches(of: #/static func (\w+)/#).map { String($0.1) }
    #expect(
      made.sorted() == Self.samples.map(\.name).sorted(),
      """
      Each function in \(Self.home) needs a sample here, which holds its text for ever: members \
      of two releases that word a refusal differently do not have the same state.
      """)
  }

  @Test("The state machine has no refusals of this kind from elsewhere")
  func onePlace() throws {
    var places: Set<String> = []
    for module in ["AionModel", "AionCatalog"] {
      let folder = Self.sources.appending(path: module)
      for path in try FileManager.default.subpathsOfDirectory(atPath: folder.path)
      where path.hasSuffix(".swift") {
        let text = try String(contentsOf: folder.appending(path: path), encoding: .utf8)
        if text.contains(#/\.other\(\s*sqlState:/#) { places.insert("\(module)/\(path)") }
      }
    }
    #expect(
      places == Self.outsideTheStateMachine.union([Self.home]),
      """
      If applying a command can throw the new `ClusterError.other`, make it in \(Self.home), where \
      its text is held for ever. If not, add its file to the list here.
      """)
  }

  private static let sources = URL(filePath: #filePath).deletingLastPathComponent()
    .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
    .appending(path: "Sources/Core")

  private static let home = "AionModel/Errors/ClusterError+StateMachine.swift"

  /// Files with such errors for the callers of backups and proposers, and for readers of what a
  /// later release has written. They may be reworded.
  private static let outsideTheStateMachine: Set = [
    "AionCatalog/Backup/CatalogBackup.swift",
    "AionCatalog/Backup/ClusterSnapshot+Refounding.swift",
    "AionCatalog/Backup/DatabaseRestoration.swift",
    "AionCatalog/Encoding/ClusterError+Decoding.swift",
    "AionCatalog/Planes/CommandProposer+Restoring.swift",
  ]
}
