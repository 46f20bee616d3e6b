import AionModel

/// A small record that is stored in two files, so that damage of one file does not lose it.
struct KeptTwice<Record> {
  var record: Record?
  /// The damage of the copies.
  var damage: [LogDamage] = []
  /// Whether the copies differ, so that both must be written again.
  var isUneven = false
}

extension LogDirectory {
  static var copyExtension: String { ".copy" }

  /// Writes both copies, each atomically. A crash in between leaves the old record in one of them.
  /// Either record may then be read, because the write was never reported as done.
  func writeTwice(_ bytes: [UInt8], as name: String) throws(LogFault) {
    try writeAtomically(bytes, as: name + Self.copyExtension)
    try writeAtomically(bytes, as: name)
  }

  /// Reads a record from an intact copy. If both are intact and differ, it reads the one that is
  /// written second: the last write that was completed left it there.
  ///
  /// - Throws: `damaged` if both copies are damaged, or if one belongs to another cluster, member
  ///   or newer program.
  func readTwice<Record>(
    _ name: String, limit: Int = HeaderFrame.maximumVersionedLength,
    decode: (UnsafeRawBufferPointer) throws(LogDamage.Finding) -> Record
  ) throws(LogFault) -> KeptTwice<Record> {
    let first = try copy(name, limit, decode)
    let second = try copy(name + Self.copyExtension, limit, decode)
    switch (first, second) {
    case (.missing, .missing): return KeptTwice()
    case (.damaged(let damage), _) where damage.finding.isForeign: throw .damaged(damage)
    case (_, .damaged(let damage)) where damage.finding.isForeign: throw .damaged(damage)
    case (.intact(let record, let bytes), .intact(_, let other)):
      return KeptTwice(record: record, isUneven: bytes != other)
    case (.intact(let record, _), .missing), (.missing, .intact(let record, _)):
      return KeptTwice(record: record, isUneven: true)
    case (.intact(let record, _), .damaged(let damage)),
      (.damaged(let damage), .intact(let record, _)):
      return KeptTwice(record: record, damage: [damage], isUneven: true)
    case (.damaged(let damage), _), (.missing, .damaged(let damage)): throw .damaged(damage)
    }
  }

  private func copy<Record>(
    _ name: String, _ limit: Int,
    _ decode: (UnsafeRawBufferPointer) throws(LogDamage.Finding) -> Record
  ) throws(LogFault) -> Copy<Record> {
    func damage(_ finding: LogDamage.Finding) -> LogDamage {
      LogDamage(file: name, offset: .zero, after: .zero, finding: finding)
    }
    let bytes: [UInt8]
    do throws(LogFault) {
      guard let found = try smallFile(name, limit: limit) else { return .missing }
      bytes = found
    } catch {
      guard case .file(let cause) = error, cause.isUnreadable else { throw error }
      return .damaged(damage(.unreadable(cause)))
    }
    do throws(LogDamage.Finding) {
      return .intact(try bytes.withBytes(decode), bytes)
    } catch {
      return .damaged(damage(error))
    }
  }
}

private enum Copy<Record> {
  case missing
  case intact(Record, [UInt8])
  case damaged(LogDamage)
}
