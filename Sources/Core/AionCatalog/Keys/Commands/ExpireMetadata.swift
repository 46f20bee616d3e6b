import AionModel
import AionText
import AionWire

/// The leader's deletion of a key whose time is over. It is never refused, so that one key which
/// was written meanwhile does not keep the others of its batch.
struct ExpireMetadata: CatalogCommand {
  static let kind = "expireMetadata"
  static let field: UInt32 = 67
  let key: MetadataKey
  /// `ExpiryRecord.since`, as the leader has seen it.
  let since: LogIndex

  var levels: CommandLevels { .since(.expiresKeys) }
  var proposer: Proposer { .leader }
  var hazards: [Hazard] { [] }
  var keys: CommandKeys { .writes(.expire(key)) }
  var subjects: CommandSubjects { key.subjects }

  var fields: JSONFields {
    [
      "database": .identity(key.database), "key": .text(key.bytes.escaped),
      "since": .identity(since),
    ]
  }

  func write(to words: inout Words) { words.add("\(key.words) has expired") }

  func encode(into writer: inout WireWriter) {
    key.encode(into: &writer)
    writer.varint(3, since.rawValue)
  }

  static func read(_ message: MessageFields, names: inout NodeNames) throws(WireError) -> Command {
    let key = try MetadataKey(message)
    return .expireMetadata(key.bytes, in: key.database, since: LogIndex(try message.number(3)))
  }

  func apply(to state: inout ClusterState) throws(ClusterError) -> CommandOutcome {
    guard state.snapshot.hasMetadata(in: key.database),
      state.snapshot.expiries.record(of: key)?.since == since
    else { return .skipped }
    state.remove(MetadataRecord.self, forKey: key)
    state.endExpiry(of: key)
    return .done
  }
}
