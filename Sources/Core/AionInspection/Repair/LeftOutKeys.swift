import AionCatalog
import AionModel
import AionRaft
import AionText

/// The last value that a range of entries puts at each key, as files for `aionctl metadata import`.
///
/// The state before these entries is lost, so nobody knows which of their conditions held. Values
/// of conditional writes therefore get a file of their own. Deletions and additions are in none.
struct LeftOutKeys {
  private var puts: [MetadataKey: (line: MetadataLine, isConditional: Bool)] = [:]

  init(of data: DataDirectory, in range: ClosedRange<LogIndex>) throws {
    var stream = try EntryStream(
      of: data, after: range.lowerBound.previous, through: range.upperBound, passesDamage: true)
    while let run = try stream.next() {
      guard run.fate != .overwritten else { continue }
      for entry in run.entries where range.contains(entry.index) {
        guard case .command(let bytes) = entry.payload,
          let batch = try? CommandBatch(decoding: bytes)
        else { continue }
        note(batch)
      }
    }
  }

  private mutating func note(_ batch: CommandBatch) {
    var writes: [KeyWrite] = []
    for command in batch.commands {
      if case .writes(let write) = command.keys { writes.append(write) }
    }
    let isConditional =
      batch.commands.contains(where: \.isCondition) || writes.contains(where: \.hasCondition)
    for write in writes {
      switch write {
      case .put(let key, let value, _):
        puts[key] = (MetadataLine(key: key.bytes, value: value, expiry: nil), isConditional)
      case .putExpiring(let key, let value, _, let expiry):
        let expiry = expiry ?? puts[key]?.line.expiry
        puts[key] = (MetadataLine(key: key.bytes, value: value, expiry: expiry), isConditional)
      // An import restores the deadline, so the key expires again.
      case .renew, .expire: break
      case .delete(let key, _): puts[key] = nil
      case .add(let addition): puts[addition.key] = nil
      case .deleteAll, .deleteRange: puts = puts.filter { !write.span.contains($0.key) }
      }
    }
  }

  /// The content of each file, by the ending of its name.
  var files: [String: [UInt8]] {
    var files: [String: [UInt8]] = [:]
    for (key, put) in puts.sorted(by: { $0.key < $1.key }) {
      let ending =
        ".keys" + (key.database.isCluster ? "" : "-of-\(key.database)")
        + (put.isConditional ? "-conditional" : "")
      put.line.json.write(to: &files[ending, default: []])
      files[ending]?.append(UInt8(ascii: "\n"))
    }
    return files
  }
}

extension KeyWrite {
  fileprivate var hasCondition: Bool {
    switch self {
    case .put(_, _, let index), .delete(_, let index), .putExpiring(_, _, let index, _):
      index != nil
    case .renew: true
    case .deleteAll, .deleteRange, .expire, .add: false
    }
  }
}
