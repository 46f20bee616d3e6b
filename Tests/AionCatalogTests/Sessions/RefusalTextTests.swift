import AionModel
import AionPlane
import AionWire
import ErrorSamples
import Foundation
import TestSupport
import Testing

@Suite("Refusals whose texts are part of the state")
struct RefusalTextTests {
  struct Sample: Sendable, CustomTestStringConvertible {
    /// The constant of `Refusals`.
    let name: String
    let sqlState: String
    let message: String
    /// What was applied before the refused command.
    var before: [Command] = []
    /// A batch of its own after that.
    var then: [Command] = []
    let refused: Command
    var isRestored = false

    var testDescription: String { name }
  }

  /// The texts stand here once more, because no release may change them.
  static let samples = plainSamples + hostedSamples + keySamples + indexSamples

  private static let plainSamples = [
    Sample(
      name: "needsFeatureLevel", sqlState: "0A000",
      message: "this needs feature level 1, the group is at 0; once every member runs this "
        + "release, raise it with aionctl upgrade --apply",
      refused: .removeShard(CommandRow.key)),
    Sample(
      name: "reservedDatabase", sqlState: "42939",
      message: "database 1 is another one in each cluster; restore it under a new id",
      before: [.raiseFeatureLevel(to: 1)],
      refused: .restoreDatabase(DatabaseDescriptor(id: 1, name: "sales", owner: "app"))),
    sample(
      "unknownTable", "ZA001", .dropTable(TableKey(database: 2, relation: 9)),
      "table 2/9 does not exist; aionctl tables list shows those that do"),
    sample(
      "tableExists", "ZA002", .createTable("ORDERS"),
      #"table "public.orders" exists already; choose another name or id"#),
    sample("invalidArgument", "ZA003", .createTable(""), "the name of a table is empty"),
    sample(
      "overLimit", "ZA004", .setPolicy(PlacementPolicy(name: "p", voters: 33)),
      "voters of a policy: 33 is more than the limit of 32"),
    sample(
      "changedSince", "ZA005", .alterTable(.orders, definition: [], expecting: 7),
      #"table 2/16384 "public.orders" was changed at 1, and was expected at 7; read it again"#),
    sample(
      "changedSince", "ZA005", .deleteMetadata([0x6B, 0xFF], in: 2, expecting: 7),
      #"metadata "k\xff" of database 2 does not exist, and was expected at 7; read it again"#),
    sample(
      "changedSince", "ZA005", .putMetadata([0x6B], value: [], expecting: 0),
      #"metadata "k" was changed at 1, and should not exist; read it again"#,
      after: .putMetadata([0x6B], value: [])),
    sample(
      "shardsOfTable", "ZA006", .removeShards(of: .orders),
      "the shards of table 2/16384 belong to its record: split a shard or drop the table, and "
        + "move replicas with updatePlacement"),
    sample(
      "undecidedTransaction", "ZA007", .dropTable(.orders),
      "transaction 1 on shard 2/16384/shard-0 is undecided; commit or abort it first "
        + "(aionctl txns)", after: .beginTxn(.singleShard(.orders(0)))),
    sample(
      "unknownPolicy", "ZA008", .dropPolicy(name: "p"),
      #"policy "p" does not exist; aionctl policies list shows those that do"#),
    sample(
      "tableNotPlaced", "ZA009", .createTable("t", shards: 0),
      #"no node can take the shards of table "public.t": it needs a node that is live, is not "#
        + "draining, and has the attributes that the policy requires (aionctl nodes list)"),
    sample(
      "cannotSplit", "ZA010", .splitShard(.orders(1), at: [UInt8](bigEndian: 1)),
      "shard 2/16384/shard-1 cannot be split: 0x0000000000000001 is not inside its range; "
        + "aionctl tables show has that"),
    sample(
      "policyInUse", "ZA011", .dropPolicy(name: "p"),
      #"policy "p" is attached to the cluster and 1 more; detach it first"#,
      after: .setPolicy(PlacementPolicy(name: "p")), .attachPolicy("p", to: .table(.orders)),
      .attachPolicy("p", to: .cluster)),
    sample(
      "roleOwnsDatabase", "ZA012", .dropUnusedRole(name: "APP"),
      #"role "app" owns database "shop"; give the database another owner, or drop it"#,
      after: .upsertRole(.superuser(named: "app"))),
  ]

  static let hostedSamples = [
    sample(
      "otherLeadership", "ZA014", .changeShard(.orders(0), to: .survivor),
      "the leadership of shard 2/16384/shard-0 is recorded; use transferLeadership, "
        + "updatePlacement or splitShard"),
    hosted(
      "shardBusy", "ZA015", .changeShard(.orders(0), to: .leader("b")),
      "leadership of shard 2/16384/shard-0: sealed by force at 1; try again, or see aionctl shards "
        + "why 2/16384/shard-0", after: .changeShard(.orders(0), to: .survivor)),
    sample(
      "noHost", "ZA016", .reserveStop(["a"], for: .seconds(9)),
      "node a has no host with granted leadership; start one, or keep the table off this node by a "
        + "policy"),
    hosted(
      "cannotStop", "ZA017", .reserveStop(["a"], for: .seconds(9)),
      "the stop is not safe now: a stop of b was reserved meanwhile; try again, or wait with "
        + "aionctl nodes stop-ok --wait", after: .reserveStop(["b"], for: .seconds(9))),
    Sample(
      name: "unconfirmed", sqlState: "ZA018",
      message: "the control plane was restored, and its voters may be out of date; see aionctl "
        + "shards confirm", before: hosts + [.hostedTable()], refused: .confirmRestore,
      isRestored: true),
    Sample(
      name: "keyReused", sqlState: "ZA021",
      message: "the idempotency key was used for another request, at index 2; choose a new key for "
        + "each write", before: [.raiseFeatureLevel(to: 2)],
      then: [.applyOnce(key: [1], fingerprint: 1)],
      refused: .applyOnce(key: [1], fingerprint: 2)),
    sample(
      "notKept", "ZA022", .undrop(.database(2)),
      "database 2 is not among the kept ones; aionctl tables dropped lists those",
      after: .raiseFeatureLevel(to: 3)),
    sample(
      "tooManyKeptKeys", "ZA142", .dropHidingKeys(3),
      #"the keys of database 3 take 129 bytes, and dropped databases keep 129 of at most 200. "#
        + #"First purge database 2 ("shop", 129 bytes), or drop this one without keeping it"#,
      after: .raiseFeatureLevel(to: 7), .setMetadataRoom(ByteCount(200)), .createDatabase("blog"),
      .putMetadata([1], value: [], in: 2), .dropHidingKeys(2), .putMetadata([1], value: [], in: 3)),
    hosted(
      "cannotRebuild", "ZA023", .rebuildCopy(.orders(0), on: "b"),
      "the copy of shard 2/16384/shard-0 cannot be rebuilt: b keeps no inventory; upgrade it, or "
        + "drain it", after: .raiseFeatureLevel(to: 3)),
    hosted(
      "conditionFailed", "ZA026", .check(.metadata([0x6B], hasIndex: 9)),
      #"the condition that metadata "k" has index 9 does not hold; read it again"#,
      after: .raiseFeatureLevel(to: 5)),
  ]

  private static let keySamples = [
    sample(
      "invalidValue", "22P02", .addToMetadata([0x6B], amount: 1),
      #"invalid value: metadata "k" is no integer, so nothing can be added to it"#,
      after: .raiseFeatureLevel(to: 7), .putMetadata([0x6B], value: [])),
    sample(
      "boundPassed", "ZA143", .addToMetadata([0x6B], amount: 3, in: 2, atMost: 2),
      #"metadata "k" of database 2 would become 3, which is above its bound of 2"#,
      after: .raiseFeatureLevel(to: 7)),
    sample(
      "boundPassed", "ZA143", .addToMetadata([0x6B], amount: -1, atLeast: 0),
      #"metadata "k" would become -1, which is below its bound of 0"#,
      after: .raiseFeatureLevel(to: 7)),
    sample(
      "overflow", "ZA144", .addToMetadata([0x6B], amount: .max),
      #"metadata "k" is 1, and the sum with 9223372036854775807 does not fit into 64 bits"#,
      after: .raiseFeatureLevel(to: 7), .addToMetadata([0x6B], amount: 1)),
    sample(
      "sequenceTooFar", "ZA145", .reserveNumbers([0x73], count: 1, first: 1 << 41),
      #"the sequence "s" is at 2199023255552, and must stay below 1099511627776, where a restore "#
        + "would go on now. That limit rises by a million each second; wait, name a lower first "
        + "number, or set the clock right", after: .raiseFeatureLevel(to: 7)),
    sample(
      "invalidArgument", "ZA003", .putExpiring([0x6B], value: [], expiry: .after(.zero)),
      "a TTL is from 1 ms to 100 years, not 0 ms", after: .raiseFeatureLevel(to: 7)),
    sample(
      "invalidArgument", "ZA003", .putExpiring([0x6B], value: [], expiry: .after(.seconds(1))),
      "an expiry has either a deadline, or a TTL for its renewals",
      after: .raiseFeatureLevel(to: 7)),
    sample(
      "invalidArgument", "ZA003", .renewMetadata([0x6B], expecting: 1),
      #"metadata "k" was not put as a key that is renewed"#,
      after: .raiseFeatureLevel(to: 7), .putMetadata([0x6B], value: [])),
    sample(
      "invalidArgument", "ZA003", .deleteMetadataRange(from: [], before: nil),
      "the range has no bound, and would delete all keys", after: .raiseFeatureLevel(to: 7)),
    sample(
      "invalidArgument", "ZA003", .reserveNumbers([0x73], count: 0),
      "a sequence begins at 0 or above, and gives 1 to 1048576 numbers at once",
      after: .raiseFeatureLevel(to: 7)),
  ]

  private static let hosts = Machine.shop + ["a", "b", "c"].flatMap { Command.host($0) }

  private static func hosted(
    _ name: String, _ sqlState: String, _ refused: Command, _ message: String, after more: Command
  ) -> Sample {
    Sample(
      name: name, sqlState: sqlState, message: message, before: hosts + [.hostedTable(), more],
      refused: refused)
  }

  /// A refusal in `Machine.shop` with the table `orders`.
  private static func sample(
    _ name: String, _ sqlState: String, _ refused: Command, _ message: String,
    after more: Command...
  ) -> Sample {
    Sample(
      name: name, sqlState: sqlState, message: message,
      before: Machine.shop + [.createTable("orders")] + more, refused: refused)
  }

  @Test("The characters that a refusal escapes stay the same")
  func escapedCharacters() {
    let hidden = (0..<0x1_0000 as Range<UInt32>).filter { Unicode.Scalar($0)?.isHidden == true }
    #expect(hidden.count == 93 && hidden.reduce(0, +) == 287_047)
  }

  @Test("A session stores the same text in every release", arguments: samples)
  func texts(sample: Sample) throws {
    var machine = Machine()
    try machine.apply(CommandBatch(sample.before))
    if !sample.then.isEmpty { try machine.apply(CommandBatch(sample.then)) }
    if sample.isRestored {
      let now = WallTime(nanosecondsSince1970: 1_800_000_000_000_000_000)
      machine.state = ClusterState(try machine.snapshot.refounded(at: now, savedAt: nil))
    }
    try machine.apply(.openSession)
    let session = machine.snapshot.lastSessionID
    let outcome = machine.state.apply(
      CommandBatch(
        [sample.refused], stamp: SessionStamp(session: session, sequence: 1, answeredBelow: 1)),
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
    let kept = machine.snapshot.replies(of: session, through: 1).map(\.value.record.encoded)
    #expect(kept == [stored.bytes], why)
  }

  @Test("Every named refusal is among the samples")
  func complete() throws {
    // A control plane refuses before the log, so its texts are in no state.
    let beforeLog = #//(Backup|Pages|Review)//#
    let made = try Self.files().filter { !$0.key.contains(beforeLog) }.values.flatMap { text in
      text.matches(of: #/static let (\w+) =\s+NamedRefusal/#).map { String($0.1) }
    }
    #expect(
      made.sorted() == Set(Self.samples.map(\.name)).sorted(),
      """
      Each constant of `Refusals` needs a sample here, which holds its text for ever: members of \
      two releases that word a refusal differently do not have the same state.
      """)
  }

  @Test("Each has an SQLSTATE of its own, by which clients know a refusal of the state machine")
  func codes() {
    // Servers answer 0A000 before the log, too.
    let own = Self.samples.filter { $0.name != "needsFeatureLevel" }
    let codes = Set(own.map(\.sqlState))
    #expect(codes.count == Set(own.map(\.name)).count, "take the next free code of the class ZA")
    for code in codes {
      #expect(code.count == 5 && Refusals.isOfStateMachine(code), "take a code of the class ZA")
    }
    for error in ClusterError.samples { #expect(!Refusals.isOfStateMachine(error.sqlState)) }
  }

  @Test("A caller matches a refusal by its constant, also one that came over the wire")
  func matching() throws {
    var writer = WireWriter()
    Refusals.reservedDatabase(1).encode(into: &writer, inWords: true)
    do {
      throw try WireReader.reading(writer.bytes) { try ClusterError(from: &$0) }
    } catch Refusals.needsFeatureLevel {
      Issue.record("matched by another constant")
    } catch Refusals.reservedDatabase {}
    #expect(Refusals.needsFeatureLevel ~= ClusterError.needsFeatureLevel(2, current: 1))
    let unknown = ClusterError.other(sqlState: "0A000", message: "this server maintains no shards")
    #expect(!(Refusals.needsFeatureLevel ~= unknown))
  }

  @Test("The state machine has no refusals of this kind from elsewhere")
  func onePlace() throws {
    let places = try Self.files().filter { $0.value.contains(#/\.other\(\s*sqlState:/#) }.keys
    #expect(
      Set(places) == Self.outsideTheStateMachine.union(["AionModel/Errors/Refusals.swift"]),
      """
      If applying a command can throw the new `ClusterError.other`, make it a constant of \
      `Refusals`. If not, add its file to the list here.
      """)
  }

  /// The sources of the state machine, by path.
  private static func files() throws -> [String: String] {
    var files: [String: String] = [:]
    for path in try FileManager.default.subpathsOfDirectory(atPath: sources.path)
    where path.contains(#/^Aion(Model|Catalog)/.*\.swift$/#) {
      files[path] = try String(contentsOf: sources.appending(path: path), encoding: .utf8)
    }
    return files
  }

  private static let sources = Checkout.file("Sources/Core")

  /// Files with such errors for the callers of backups and reviews, and for readers of what a
  /// later release has written. They may be reworded.
  private static let outsideTheStateMachine: Set = [
    "AionCatalog/Machine/Backup/CatalogBackup.swift",
    "AionCatalog/Machine/Backup/ClusterSnapshot+Refounding.swift",
    "AionCatalog/Machine/Backup/DatabaseRestoration.swift",
    "AionCatalog/Machine/Commands/ChangeOrigin.swift",
    "AionCatalog/Keys/Commands/SetMetadataRoom.swift",
    "AionCatalog/Keys/Indexes/IndexCheck.swift", "AionCatalog/Keys/Indexes/IndexRange.swift",
    "AionCatalog/Machine/Encoding/ClusterError+Decoding.swift",
    "AionCatalog/Databases/Review/Lookalikes.swift", "AionCatalog/Keys/Review/KeyRights.swift",
    "AionModel/Identities/Identities+Codable.swift",
  ]
}
