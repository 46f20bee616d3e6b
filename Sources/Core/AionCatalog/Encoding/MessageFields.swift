package import AionModel
package import AionWire

/// The fields of a small message, found by number. If a field occurs twice, the last one counts.
package struct MessageFields {
  /// At the start of the message.
  let reader: WireReader

  package init(_ message: WireReader) { reader = message }

  /// Reads every occurrence of the field, so that an invalid one is an error wherever it stands.
  @inline(__always)
  func last<Value>(
    _ number: UInt32, _ read: (WireReader.Field, inout WireReader) throws(WireError) -> Value
  ) throws(WireError) -> Value? {
    var found: Value?
    var reader = reader
    while let field = try reader.next() {
      if field.number == number { found = try read(field, &reader) } else { try reader.skip(field) }
    }
    return found
  }

  /// - Throws: `missingField` if there is none.
  func required<Value>(
    _ number: UInt32, _ read: (WireReader.Field, inout WireReader) throws(WireError) -> Value
  ) throws(WireError) -> Value {
    if let found = try last(number, read) { return found }
    var end = reader
    while let field = try end.next() { try end.skip(field) }
    throw end.missing(number)
  }

  package func has(_ number: UInt32) throws(WireError) -> Bool {
    try last(number) { field, reader throws(WireError) in try reader.skip(field) } != nil
  }

  package func number(_ number: UInt32) throws(WireError) -> UInt64 {
    try last(number) { field, reader throws(WireError) in try reader.uint64(field) } ?? 0
  }

  package func count(_ number: UInt32) throws(WireError) -> Int {
    Int(clamping: try self.number(number))
  }

  package func number32(_ number: UInt32) throws(WireError) -> UInt32 {
    try optional32(number) ?? 0
  }

  func optional32(_ number: UInt32) throws(WireError) -> UInt32? {
    try last(number) { field, reader throws(WireError) in try reader.uint32(field) }
  }

  package func text(_ number: UInt32) throws(WireError) -> String {
    try last(number) { field, reader throws(WireError) in try reader.string(field) } ?? ""
  }

  package func node(_ number: UInt32) throws(WireError) -> NodeID {
    var names = NodeNames(storingAfter: .max)
    return try node(number, names: &names)
  }

  func node(_ number: UInt32, names: inout NodeNames) throws(WireError) -> NodeID {
    try required(number) { field, reader throws(WireError) in try names.read(field, from: &reader) }
  }

  package func shard(_ number: UInt32) throws(WireError) -> ShardKey {
    try required(number, ShardKey.read)
  }

  package func message(_ number: UInt32) throws(WireError) -> MessageFields? {
    try last(number) { field, reader throws(WireError) in MessageFields(try reader.message(field)) }
  }

  /// - Throws: `missingField` if there is none.
  package func required(_ number: UInt32) throws(WireError) -> MessageFields {
    guard let found = try message(number) else { throw reader.missing(number) }
    return found
  }

  package func bytes(_ number: UInt32) throws(WireError) -> [UInt8] {
    try last(number) { field, reader throws(WireError) in try reader.bytes(field) } ?? []
  }

  /// Every message of a repeated field.
  package func messages(_ number: UInt32) throws(WireError) -> [WireReader] {
    var found: [WireReader] = []
    var reader = reader
    while let field = try reader.next() {
      if field.number == number {
        found.append(try reader.message(field))
      } else {
        try reader.skip(field)
      }
    }
    return found
  }

  package func placements(_ number: UInt32, of shard: ShardID) throws(WireError) -> [ShardPlacement]
  {
    var names = NodeNames()
    var placements: [ShardPlacement] = []
    for var message in try messages(number) {
      placements.append(try ShardPlacement(from: &message, of: shard, names: &names))
    }
    return placements
  }
}
