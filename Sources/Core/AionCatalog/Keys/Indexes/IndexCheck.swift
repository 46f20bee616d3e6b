// aion.v1.IndexCheck (Docs/schema/aion/v1/operation.proto)

package import AionModel
import AionText
package import AionWire

/// Finds out whether an index can be built, and writes nothing. The answer is the number of rows.
///
/// A build stops at the first value that does not fit, and by then its rows take quota and its
/// rules bind other writers. This query reads all values first, so that one error has all that is
/// wrong.
package struct IndexCheck: StateQuery {
  package static let name = "index check"
  private let index: IndexDefinition

  package var scope: ReadScope { .keys(.prefix(index.prefix)) }

  package init(of index: IndexDefinition) { self.index = index }

  /// - Throws: As the build would.
  package func answer(from state: ClusterSnapshot) throws(ClusterError) -> Int {
    try index.check()
    let known = state.index(index)
    var length = if let known { known.length } else { try state.newIndex(index).length }
    var (rows, unfit, duplicates) = (0, Offenders(), Offenders())
    var holders: [[UInt8]: [UInt8]] = [:]
    for (key, stored) in state.metadataRecords.elements(under: index.prefix) {
      let value = ScannedValue(stored.record.entry.value, for: index.fields)
      do throws(IndexDefinition.Flaw) {
        guard let fields = try index.checkedFields(of: value, at: key.bytes, checksDates: true)
        else { continue }
        rows += 1
        length += index.lengthOfRow(with: fields, at: key.bytes)
        if index.isUnique, let other = holders.updateValue(key.bytes, forKey: fields) {
          duplicates.add("\(other.named) and \(key.bytes.named)", because: "the fields are equal")
        }
      } catch {
        unfit.add(key.bytes.named, because: error.details)
      }
    }
    try refuse(unfit, and: duplicates)
    try requireRoom(for: length, rows: rows, in: state, having: known)
    return rows
  }

  private func refuse(_ unfit: Offenders, and duplicates: Offenders) throws(ClusterError) {
    let count = unfit.count + duplicates.count
    guard count > 0 else { return }
    let lists = [unfit, duplicates].flatMap(\.lists).joined(separator: "; ")
    throw .other(
      sqlState: unfit.count > 0 ? Refusals.notIndexable.sqlState : Refusals.duplicate.sqlState,
      message: "the \(index.words) cannot be built until you change \(count) "
        + "\(count == 1 ? "value" : "values"): \(lists)")
  }

  private func requireRoom(
    for length: Int, rows: Int, in state: ClusterSnapshot, having known: IndexRecord?
  ) throws(ClusterError) {
    let others =
      state.metadataLength.bytes - (known.map { IndexUsage(of: $0, in: state).bytes } ?? 0)
    let free = max(0, state.metadataRoom.bytes - others)
    guard length > free else { return }
    let full = Refusals.overLimit(
      (ClusterError.allMetadata, others + length, state.metadataRoom.bytes))
    throw .other(
      sqlState: full.sqlState,
      message: "\(full.message), because the \(index.words) needs \(ByteCount(length)) for "
        + "\(rows) rows, and \(ByteCount(free)) are free")
  }

  package init(_ question: MessageFields) throws(WireError) {
    index = try IndexDefinition(question)
  }
  package func encode(into writer: inout WireWriter) { index.encode(into: &writer) }

  package static func encode(_ rows: Int, into writer: inout WireWriter) {
    writer.varint(1, UInt64(rows))
  }

  package static func decodeAnswer(_ answer: MessageFields) throws(WireError) -> Int {
    try answer.count(1)
  }
}

/// The first keys that an error names, by their reasons.
private struct Offenders {
  private(set) var count = 0
  private var reasons: [(reason: String, keys: [String])] = []

  mutating func add(_ key: @autoclosure () -> String, because reason: @autoclosure () -> String) {
    count += 1
    guard count <= IndexUsage.namedKeys, case let reason = reason() else { return }
    if let place = reasons.firstIndex(where: { $0.reason == reason }) {
      reasons[place].keys.append(key())
    } else {
      reasons.append((reason, [key()]))
    }
  }

  var lists: [String] {
    let rest = count - IndexUsage.namedKeys
    return reasons.map { "\($0.keys.joined(separator: ", ")) (\($0.reason))" }
      + (rest > 0 ? ["and \(rest) more"] : [])
  }
}

extension [UInt8] {
  /// A key in a list of many.
  var named: String { "\"\(escaped.cut(to: ByteCount(128)))\"" }
}

extension IndexDefinition {
  /// What a row takes of the quota; 0 if the value gets none.
  ///
  /// - Throws: `Refusals.notIndexable`.
  package func lengthOfRow(of json: [UInt8], at key: [UInt8]) throws(ClusterError) -> Int {
    do {
      return try checkedFields(of: ScannedValue(json, for: fields), at: key, checksDates: true)
        .map { lengthOfRow(with: $0, at: key) } ?? 0
    } catch {
      throw refusal(of: MetadataKey(database: .cluster, bytes: key), for: error)
    }
  }

  fileprivate func lengthOfRow(with fields: [UInt8], at key: [UInt8]) -> Int {
    fields.count + key.count - prefix.bytes.count + 2 + MetadataRecord.overhead
  }
}

extension ClusterSnapshot {
  /// How feature level 9 would refuse a put of this batch for an index. Below that level, a control
  /// plane asks before the log, because what a logged command does cannot change.
  package func refusalByIndexes(of batch: CommandBatch) -> ClusterError? {
    guard featureLevel < .guardsIndexes, !indexedPrefixes.isEmpty else { return nil }
    // A repetition must get the outcome of its first batch.
    if let stamp = batch.stamp, sessionReplies.contains(stamp.replyKey) { return nil }
    if let key = batch.commands.first?.idempotencyKey, hasApplied(key: key) { return nil }
    for command in batch.commands {
      switch command.keys {
      case .changesIndex: return nil
      case .writes(.put(let key, let json, _)), .writes(.putExpiring(let key, let json, _, _)):
        if let refusal = refusalByIndexes(of: json, at: key) { return refusal }
      default: break
      }
    }
    return nil
  }

  private func refusalByIndexes(of json: [UInt8], at key: MetadataKey) -> ClusterError? {
    // Also where an unfinished index does not reach yet, a later step would misplace a date.
    let indexes = indexes(over: key).filter { $0.covers(key) || $0.definition.hasDates }
    guard !indexes.isEmpty, json.count <= Limits.metadataValueLength.bytes else { return nil }
    let value = ScannedValue(json, for: indexes)
    for index in indexes.lazy.map(\.definition) {
      do { _ = try index.checkedFields(of: value, at: key.bytes, checksDates: true) } catch {
        return metadataValue(of: key) == json ? nil : index.refusal(of: key, for: error)
      }
    }
    return nil
  }
}
