/// Acts as a subscription: applies a `pgoutput` stream to tables in memory.
struct Subscriber {
  struct Fault: Error { var text: String }

  private struct Table {
    var name: String
    var keyLength: Int
  }

  /// Rows by the names of the tables and their keys.
  private(set) var tables: [String: [[String?]: [String?]]] = [:]
  /// The position after the last transaction.
  private(set) var position: UInt64 = 0
  /// The number of times that all tables were truncated.
  private(set) var truncations = 0
  private var known: [UInt32: Table] = [:]
  private var transaction: UInt64?

  /// Bytes of one message, read from the front.
  private struct Reader {
    var bytes: ArraySlice<UInt8>

    mutating func number(_ count: Int) -> UInt64 {
      defer { bytes = bytes.dropFirst(count) }
      return bytes.prefix(count).reduce(0) { $0 << 8 | UInt64($1) }
    }

    /// - Parameter count: nil reads up to a zero byte.
    mutating func text(_ count: Int? = nil) -> String {
      let end = count.map { bytes.startIndex + $0 } ?? bytes.firstIndex(of: 0) ?? bytes.endIndex
      defer { bytes = bytes[end...].dropFirst(count == nil ? 1 : 0) }
      return String(decoding: bytes[..<end], as: UTF8.self)
    }

    mutating func row() -> [String?] {
      (0..<number(2)).map { _ in
        number(1) == UInt64(UInt8(ascii: "t")) ? text(Int(number(4))) : nil
      }
    }
  }

  /// Handles complete server messages.
  mutating func receive(_ bytes: [UInt8]) throws {
    var rest = Reader(bytes: bytes[...])
    while !rest.bytes.isEmpty {
      let letter = rest.number(1)
      let length = Int(rest.number(4)) - 4
      let body = Reader(bytes: rest.bytes.prefix(length))
      rest.bytes = rest.bytes.dropFirst(length)
      if letter == UInt64(UInt8(ascii: "d")) { try receive(body) }
    }
  }

  private mutating func receive(_ body: Reader) throws {
    var body = body
    let kind = body.number(1)
    guard kind == UInt64(UInt8(ascii: "w")) else {
      position = max(position, body.number(8))
      return
    }
    _ = (body.number(8), body.number(8), body.number(8))
    let message = Character(Unicode.Scalar(UInt8(body.number(1))))
    switch message {
    case "B": transaction = body.number(8)
    case "C":
      _ = body.number(1)
      guard body.number(8) == transaction else { throw Fault(text: "another transaction ended") }
      position = body.number(8)
      transaction = nil
    case "R": describe(&body)
    case "T":
      truncations += 1
      let count = body.number(4)
      _ = body.number(1)
      for _ in 0..<count { tables[try table(&body).name] = [:] }
    default: try change(message, &body)
    }
  }

  private mutating func describe(_ body: inout Reader) {
    let id = UInt32(body.number(4))
    _ = body.text()
    let name = body.text()
    _ = body.number(1)
    var keyLength = 0
    for _ in 0..<body.number(2) {
      keyLength += Int(body.number(1))
      _ = (body.text(), body.number(4), body.number(4))
    }
    known[id] = Table(name: name, keyLength: keyLength)
  }

  private func table(_ body: inout Reader) throws -> Table {
    let id = UInt32(body.number(4))
    guard let table = known[id] else { throw Fault(text: "table \(id) was not described") }
    return table
  }

  private mutating func change(_ kind: Character, _ body: inout Reader) throws {
    guard transaction != nil else { throw Fault(text: "\(kind) outside of a transaction") }
    let table = try table(&body)
    _ = body.number(1)
    let row = body.row()
    let key = Array(row.prefix(table.keyLength))
    // PostgreSQL stops at a duplicate key, and skips a change to a missing row.
    let isKnown = tables[table.name]?[key] != nil
    guard isKnown == (kind != "I") else {
      throw Fault(text: "\(kind) of \(table.name) \(key), \(isKnown ? "there" : "not there")")
    }
    tables[table.name, default: [:]][key] = kind == "D" ? nil : row
  }
}
