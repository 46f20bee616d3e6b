import AionCluster
import AionOutput
import Foundation

/// The records that every side stores: keys, and the successive values of each.
///
/// The values have the bytes that this project logs. `tools/lib/peers/main.c` reads the file.
struct PeerRecords {
  private var bytes: [UInt8] = []

  /// The records that `aionbench commit` writes: shards whose leadership moves.
  static func written(by writers: Int) -> PeerRecords {
    PeerRecords(writers, versions: 3) { number, version in
      let key = CommitWorkload.shard(number)
      let placements = CommitWorkload.placements(of: key, leader: version)
      return (key, .updatePlacement(key, to: placements))
    }
  }

  /// The records that `aionbench recover` opens.
  static func opened(_ count: Int) -> PeerRecords {
    PeerRecords(count, versions: 1) { number, _ in
      let shard = RecoverWorkload.shard(number, leader: number)
      return (shard.key, .upsertShard(shard))
    }
  }

  private init(_ count: Int, versions: Int, _ record: (Int, Int) -> (ShardKey, Command)) {
    append(count)
    append(versions)
    for number in 0..<count {
      append(Self.bytes(of: record(number, 0).0))
      for version in 0..<versions {
        append(CommandBatch(record(number, version).1).encoded())
      }
    }
  }

  /// The number of keys in a file.
  static func count(in path: String) throws -> Int {
    let file = try FileHandle(forReadingFrom: URL(fileURLWithPath: path))
    let number = try file.read(upToCount: 4) ?? Data()
    return number.reversed().reduce(0) { $0 << 8 | Int($1) }
  }

  func write(to path: String) throws { try NamedFile.write(bytes, to: path) }

  /// Big endian, so that the bytes have the order of the keys.
  private static func bytes(of key: ShardKey) -> [UInt8] {
    withUnsafeBytes(of: key.database.rawValue.bigEndian) { Array($0) }
      + withUnsafeBytes(of: key.table.relation.rawValue.bigEndian) { Array($0) }
      + withUnsafeBytes(of: key.shard.rawValue.bigEndian) { Array($0) }
  }

  private mutating func append(_ number: Int) {
    withUnsafeBytes(of: UInt32(number).littleEndian) { bytes.append(contentsOf: $0) }
  }

  private mutating func append(_ field: [UInt8]) {
    append(field.count)
    bytes.append(contentsOf: field)
  }
}
