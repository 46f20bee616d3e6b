import AionSQL

/// A standby status update: the positions that a client has reached.
package struct StandbyStatus: Hashable, Sendable {
  var written: LogSequenceNumber
  var flushed: LogSequenceNumber
  var applied: LogSequenceNumber
  /// The client's clock, in microseconds since 2000.
  var time: Int64
  var wantsAnswer: Bool

  /// The type byte, four numbers of 8 bytes, and the flag that requests a reply.
  private static let length = 34

  /// - Parameter bytes: The body of a `CopyData` message.
  /// - Returns: nil for another kind of message, such as hot standby feedback.
  init?(_ bytes: [UInt8]) throws(PostgresError) {
    guard bytes.first == UInt8(ascii: "r") else { return nil }
    guard bytes.count >= Self.length else {
      throw PostgresError(
        .protocolViolation,
        "a standby status update has \(Self.length) bytes, and this one \(bytes.count)",
        detail: "The slot keeps the place that was confirmed before.")
    }
    var reader = MessageReader(bytes.dropFirst())
    written = LogSequenceNumber(rawValue: try reader.integer())
    flushed = LogSequenceNumber(rawValue: try reader.integer())
    applied = LogSequenceNumber(rawValue: try reader.integer())
    time = Int64(bitPattern: try reader.integer())
    wantsAnswer = try reader.byte() != 0
  }
}
