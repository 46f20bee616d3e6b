import AionRPC
import NIOCore
import StoreEngine

/// A value that goes to a socket or a disk as its fields, one after the other.
protocol Packed {
  func pack(into buffer: inout ByteBuffer)
  init(from buffer: inout ByteBuffer) throws
}

/// The bytes are not those of the expected value.
struct Unreadable: Error {}

extension ByteBuffer {
  mutating func put<each Value: Packed>(_ values: repeat each Value) {
    repeat (each values).pack(into: &self)
  }

  mutating func take<Value: Packed>() throws -> Value { try Value(from: &self) }
}

extension Packed where Self: FixedWidthInteger {
  func pack(into buffer: inout ByteBuffer) { buffer.writeInteger(self) }

  init(from buffer: inout ByteBuffer) throws {
    guard let number: Self = buffer.readInteger() else { throw Unreadable() }
    self = number
  }
}

extension Packed where Self: RawRepresentable, RawValue: Packed {
  func pack(into buffer: inout ByteBuffer) { buffer.put(rawValue) }

  init(from buffer: inout ByteBuffer) throws {
    guard let value = Self(rawValue: try buffer.take()) else { throw Unreadable() }
    self = value
  }
}

extension UInt8: Packed {}
extension UInt32: Packed {}
extension UInt64: Packed {}
extension Int64: Packed {}
extension DatabaseID: Packed {}
extension RelationID: Packed {}
extension ShardID: Packed {}
extension PlacementEpoch: Packed {}
extension TableRouting: Packed {}

extension Array: Packed where Element: Packed {
  func pack(into buffer: inout ByteBuffer) {
    buffer.put(UInt32(count))
    for element in self { buffer.put(element) }
  }

  init(from buffer: inout ByteBuffer) throws {
    self = []
    for _ in 0..<(try buffer.take() as UInt32) { append(try buffer.take()) }
  }
}

extension Optional: Packed where Wrapped: Packed {
  func pack(into buffer: inout ByteBuffer) { buffer.put(map { [$0] } ?? []) }
  init(from buffer: inout ByteBuffer) throws { self = try [Wrapped](from: &buffer).first }
}

extension String: Packed {
  func pack(into buffer: inout ByteBuffer) {
    buffer.put(UInt32(utf8.count))
    buffer.writeString(self)
  }

  init(from buffer: inout ByteBuffer) throws {
    let length: UInt32 = try buffer.take()
    guard let text = buffer.readString(length: Int(length)) else { throw Unreadable() }
    self = text
  }
}

extension ShardKey: Packed {
  func pack(into buffer: inout ByteBuffer) { buffer.put(database, table.relation, shard) }

  init(from buffer: inout ByteBuffer) throws {
    try self.init(database: buffer.take(), relation: buffer.take(), shard: buffer.take())
  }
}

extension ShardRange: Packed {
  func pack(into buffer: inout ByteBuffer) { buffer.put(shard, start, end) }

  init(from buffer: inout ByteBuffer) throws {
    try self.init(shard: buffer.take(), start: buffer.take(), end: [UInt8]?(from: &buffer))
  }
}

extension ShardReplica: Packed {
  func pack(into buffer: inout ByteBuffer) { buffer.put(node.name, placing) }

  init(from buffer: inout ByteBuffer) throws {
    try self.init(node: NodeID(String(from: &buffer)), placing: buffer.take())
  }
}

extension ReplicaPosition: Packed {
  func pack(into buffer: inout ByteBuffer) { buffer.put(epoch, offset) }

  init(from buffer: inout ByteBuffer) throws {
    try self.init(epoch: buffer.take(), offset: buffer.take())
  }
}

// MARK: - The store's values

extension RowOperation: Packed {
  func pack(into buffer: inout ByteBuffer) {
    switch self {
    case .get(let key): buffer.put(UInt8(1), key)
    case .put(let key, let value): buffer.put(UInt8(2), key, value)
    case .add(let key, let amount): buffer.put(UInt8(3), key, amount)
    }
  }

  init(from buffer: inout ByteBuffer) throws {
    switch try buffer.take() as UInt8 {
    case 1: self = try .get(buffer.take())
    case 2: self = try .put(buffer.take(), buffer.take())
    case 3: self = try .add(buffer.take(), buffer.take())
    default: throw Unreadable()
    }
  }
}

extension RowReply: Packed {
  func pack(into buffer: inout ByteBuffer) {
    switch self {
    case .value(let value): buffer.put(UInt8(1), value)
    case .notLeader: buffer.put(UInt8(2))
    case .unknown: buffer.put(UInt8(3))
    }
  }

  init(from buffer: inout ByteBuffer) throws {
    switch try buffer.take() as UInt8 {
    case 1: self = try .value(String?(from: &buffer))
    case 2: self = .notLeader
    default: self = .unknown
    }
  }
}

extension StoreEntry: Packed {
  func pack(into buffer: inout ByteBuffer) {
    switch change {
    case .write(let operation): buffer.put(epoch, UInt8(1), operation)
    case .mark(let range): buffer.put(epoch, UInt8(2), range)
    }
  }

  init(from buffer: inout ByteBuffer) throws {
    let (epoch, kind): (PlacementEpoch, UInt8) = try (buffer.take(), buffer.take())
    try self.init(epoch: epoch, change: kind == 1 ? .write(buffer.take()) : .mark(buffer.take()))
  }
}

extension ShardCopy: Packed {
  func pack(into buffer: inout ByteBuffer) {
    buffer.put(routing, range, base, entries, applied, Array(rows.keys), Array(rows.values))
  }

  init(from buffer: inout ByteBuffer) throws {
    try self.init(routing: buffer.take(), range: buffer.take())
    (base, entries, applied) = try (buffer.take(), buffer.take(), buffer.take())
    let (keys, values): ([String], [String]) = try (buffer.take(), buffer.take())
    rows = Dictionary(zip(keys, values)) { $1 }
  }
}

extension DiskRecord: Packed {
  func pack(into buffer: inout ByteBuffer) {
    switch self {
    case .copy(let shard, let copy): buffer.put(UInt8(1), shard, copy)
    case .entries(let shard, let offset, let entries): buffer.put(UInt8(2), shard, offset, entries)
    case .drop(let shard): buffer.put(UInt8(3), shard)
    }
  }

  init(from buffer: inout ByteBuffer) throws {
    switch try buffer.take() as UInt8 {
    case 1: self = try .copy(buffer.take(), buffer.take())
    case 2: self = try .entries(buffer.take(), after: buffer.take(), buffer.take())
    case 3: self = try .drop(buffer.take())
    default: throw Unreadable()
    }
  }
}

extension PeerMessage: Packed {
  func pack(into buffer: inout ByteBuffer) {
    switch body {
    case .append(let after, let entries, let done): buffer.put(UInt8(1), after, entries, done)
    case .copy(let copy): buffer.put(UInt8(2), copy)
    case .state(let last, let applied): buffer.put(UInt8(3), last, applied)
    }
    buffer.put(shard, from, to, epoch, number)
  }

  init(from buffer: inout ByteBuffer) throws {
    let body: Body =
      switch try buffer.take() as UInt8 {
      case 1: try .append(after: buffer.take(), buffer.take(), acknowledged: buffer.take())
      case 2: try .copy(buffer.take())
      case 3: try .state(last: buffer.take(), applied: buffer.take())
      default: throw Unreadable()
      }
    try self.init(
      shard: buffer.take(), from: buffer.take(), to: buffer.take(), epoch: buffer.take(),
      number: buffer.take(), body: body)
  }
}

/// Everything that goes over a socket.
enum Packet: Packed, Sendable {
  case peers([PeerMessage])
  case request(UInt64, ShardKey, RowOperation)
  case reply(UInt64, RowReply)

  func pack(into buffer: inout ByteBuffer) {
    switch self {
    case .peers(let messages): buffer.put(UInt8(1), messages)
    case .request(let id, let shard, let operation): buffer.put(UInt8(2), id, shard, operation)
    case .reply(let id, let reply): buffer.put(UInt8(3), id, reply)
    }
  }

  init(from buffer: inout ByteBuffer) throws {
    switch try buffer.take() as UInt8 {
    case 1: self = try .peers(buffer.take())
    case 2: self = try .request(buffer.take(), buffer.take(), buffer.take())
    case 3: self = try .reply(buffer.take(), buffer.take())
    default: throw Unreadable()
    }
  }
}
