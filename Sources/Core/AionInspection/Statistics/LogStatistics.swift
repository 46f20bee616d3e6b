import AionCatalog
package import AionLog
package import AionModel
import AionRaft
import AionWire

/// The composition of a log: commands by kind, sizes, and times of writing.
package struct LogStatistics: Sendable {
  package private(set) var firstIndex: LogIndex?
  package private(set) var lastIndex = LogIndex.zero
  package private(set) var segments = 0
  package private(set) var batches = 0
  package private(set) var entries = 0
  package private(set) var rawBytes = ByteCount.zero
  package private(set) var diskBytes = ByteCount.zero
  package private(set) var firstTime: WallTime?
  package private(set) var lastTime: WallTime?
  package private(set) var times = TimeHistogram()
  /// The numbers of commands, and of entries without commands, by name.
  package private(set) var kinds: [String: Count] = [:]

  package struct Count: Sendable {
    package var count = 0
    package var bytes = ByteCount.zero
  }

  /// The name of each kind of command by the number of its field, learnt from the first command of
  /// that kind.
  private var names: [UInt32: String] = [:]

  private var passed = PassedDamages()
  /// The number of damaged places. Entries lost there are not counted.
  package var damages: Int { passed.damages.count }
  /// The number of places where entries are missing but included in a snapshot.
  package var leftovers: Int { passed.leftovers.count }
  package private(set) var missingEnd: MissingEnd?

  /// - Throws: `LogFault.file` if the system refuses to read.
  package init(of data: DataDirectory) throws(LogFault) {
    var log = try data.log()
    var end = LogEnd()
    var last = LogIndex.zero
    while !passed.isFull {
      let event: LogEvent
      do throws(LogFault) {
        guard let next = try log.next() else { break }
        event = next
      } catch {
        guard case .damaged(let damage) = error else { throw error }
        passed.add(damage)
        end.noteDamage()
        try log.passDamage()
        continue
      }
      end.take(event)
      switch event {
      case .segment(_, let header):
        segments += 1
        last = header.base.index
        passed.segmentBegins(after: header.base.index, of: data)
        if header.startsOver { firstIndex = nil }
        firstIndex = firstIndex ?? header.base.index.next
      case .batch(let header, let batch):
        batches += 1
        rawBytes += header.unpackedLength
        diskBytes += header.frameLength
        for entry in batch.entries { count(entry) }
        last = batch.entries.last?.index ?? last
      case .seal, .segmentEnd, .torn: break
      }
    }
    missingEnd = end.missing(in: data, last: last)
  }

  private mutating func count(_ entry: Entry) {
    entries += 1
    lastIndex = entry.index
    times.add(entry.proposedAt)
    if entry.proposedAt != .epoch {
      firstTime = firstTime ?? entry.proposedAt
      lastTime = entry.proposedAt
    }
    switch entry.payload {
    case .empty: add("empty", 0)
    case .configuration(let change): add("configuration", change.context.count)
    case .command(let bytes):
      do throws(WireError) { try countCommands(bytes) } catch { add("undecodable", bytes.count) }
    }
  }

  private mutating func add(_ kind: String, _ bytes: Int) {
    kinds[kind, default: Count()].count += 1
    kinds[kind, default: Count()].bytes += ByteCount(bytes)
  }

  private mutating func countCommands(_ bytes: [UInt8]) throws(WireError) {
    let found = try WireReader.reading(bytes) { (reader) throws(WireError) in
      var found: [(field: UInt32, length: Int)] = []
      while let field = try reader.next() {
        guard field.number == 1 else {
          try reader.skip(field)
          continue
        }
        let length = try reader.borrowedBytes(field)
        found.append(try Self.kind(of: length))
      }
      return found
    }
    for (place, command) in found.enumerated() {
      if names[command.field] == nil {
        names[command.field] = try CommandBatch(decoding: bytes).commands[place].kind
      }
      add(names[command.field] ?? "", command.length)
    }
  }

  /// A command is encoded as one field. The number of the field is its kind.
  private static func kind(
    of command: UnsafeRawBufferPointer
  ) throws(WireError) -> (field: UInt32, length: Int) {
    var reader = WireReader(unsafe: command)
    guard let field = try reader.next() else { throw reader.missing(1) }
    return (field.number, command.count)
  }
}
