public import AionModel
import AionText
import AionWire

struct ApplyOnce: CatalogCommand {
  static let kind = "applyOnce"
  static let field: UInt32 = 52
  let key: [UInt8]
  let fingerprint: UInt64

  var recordKey: MetadataKey { MetadataKey(database: .cluster, bytes: key) }
  var levels: CommandLevels { .since(2) }
  var proposer: Proposer { .client }
  var hazards: [Hazard] { [] }
  var subjects: CommandSubjects { .init(movesNoVersion: true) }
  var fields: JSONFields { ["key": .text(key.escaped), "fingerprint": .unsigned(fingerprint)] }

  func write(to words: inout Words) { words.add("once for the key \"\(key.escaped)\"") }

  func encode(into writer: inout WireWriter) {
    writer.bytes(1, key)
    writer.varint(2, fingerprint)
  }

  static func read(_ message: MessageFields, names: inout NodeNames) throws(WireError) -> Command {
    .applyOnce(key: try message.bytes(1), fingerprint: try message.number(2))
  }

  /// `ClusterState.execute` takes it off the beginning of its batch.
  func apply(to state: inout ClusterState) throws(ClusterError) -> CommandOutcome {
    throw Refusals.invalidArgument("applyOnce must be the first command of its batch")
  }
}

extension ClusterState {
  /// Applies the commands after the claim, unless a batch with its key has been applied.
  @inline(never)
  mutating func execute(
    _ batch: CommandBatch, once claim: ApplyOnce
  ) throws(ClusterError) -> Applied {
    try requireFeatureLevel(claim.levels.needed)
    guard (1...255).contains(claim.key.count) else {
      throw Refusals.invalidArgument("an idempotency key has 1 to 255 bytes")
    }
    if let earlier = snapshot.keyedWrites[claim.recordKey]?.record {
      guard earlier.fingerprint == claim.fingerprint else {
        throw Refusals.keyReused(earlier.applied.index)
      }
      return earlier.applied
    }
    var rest = batch
    rest.commands.removeFirst()
    try checkPreconditions(of: rest)
    var applied = try applyCommands(rest, at: index)
    applied.outcomes.insert(.done, at: 0)
    put(KeyedWrite(claim, applied))
    while snapshot.keyedWrites.count > KeyedWrite.limits.count
      || snapshot.keyedLength > KeyedWrite.limits.length,
      let oldest = snapshot.keyedOrder.first.flatMap({ snapshot.keyedWrites[$0.value] })
    {
      remove(oldest.record)
    }
    return applied
  }
}

extension ClusterSnapshot {
  package func hasApplied(key: [UInt8]) -> Bool {
    keyedWrites[MetadataKey(database: .cluster, bytes: key)] != nil
  }
}

extension Refusals {
  /// Another request was applied under this idempotency key.
  public static let keyReused = NamedRefusal("ZA021") { (index: LogIndex) in
    "the idempotency key was used for another request, at index \(index); choose a new key for "
      + "each write"
  }
}
