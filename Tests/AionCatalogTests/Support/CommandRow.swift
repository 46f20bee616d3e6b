import AionCatalog
import AionModel

/// What the tests know of one command. The rows of a subject stand below the tests of its rules.
struct CommandRow: Sendable {
  /// How often random runs choose the command, in about 1,600.
  let weight: Int
  let random: @Sendable (inout CommandGenerator) -> Command
  /// Together they have every field that the command can have.
  var samples: [(command: Command, words: String, json: String)] = []

  /// Adds a command with its words and its JSON. Programs read the JSON, so it never changes.
  func sample(_ command: Command, _ words: String, _ json: String) -> CommandRow {
    CommandRow(weight: weight, random: random, samples: samples + [(command, words, json)])
  }

  static let all = [
    databases, roles, nodes, shards, transactions, group, tables, checked, policies, metadata,
    hosted, [once], copies, conditions, [room, claim, hidingDrop], expiries,
    [addition, rangeDeletion, reservation], indexes,
  ].flatMap(\.self)
  static let commands = all.flatMap(\.samples).map(\.command)

  static let key = ShardKey(database: 1, relation: 16_384, shard: 7)
  static let other = ShardKey(database: 1, relation: 16_384, shard: 300)
  static let secret = "SCRAM-SHA-256$4096:c2FsdA==$c3RvcmVk:c2VydmVy"
}

extension CommandRow {
  static let group: [CommandRow] = [
    CommandRow(weight: 15) { _ in .openSession }
      .sample(.openSession, "open a session", #"{"kind":"openSession"}"#),
    CommandRow(weight: 7) { .openRandomSession($0.session()) }
      .sample(
        .openRandomSession(.firstRandom), "open session 9223372036854775808",
        #"{"kind":"openRandomSession","session":9223372036854775808,"#
          + #""sessionText":"9223372036854775808"}"#),
    CommandRow(weight: 7) { .closeSession($0.session()) }
      .sample(
        .closeSession(12), "close session 12",
        #"{"kind":"closeSession","session":12,"sessionText":"12"}"#),
    CommandRow(weight: 3) {
      .raiseFeatureLevel(to: FeatureLevel(UInt32($0.small(Int(FeatureLevel.newest.rawValue) + 1))))
    }
    .sample(
      .raiseFeatureLevel(to: 1), "raise the feature level to 1",
      #"{"kind":"raiseFeatureLevel","to":1}"#),
  ]
}
