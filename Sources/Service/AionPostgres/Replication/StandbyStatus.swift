import AionSQL

/// What a client says of how far it is.
package struct StandbyStatus: Hashable, Sendable {
  var written: LogSequenceNumber
  /// On its disk.
  var flushed: LogSequenceNumber
  var applied: LogSequenceNumber
  /// When it said so, by its own clock, in microseconds since 2000.
  var time: Int64
  var wantsAnswer: Bool

  /// The letter, four numbers of 8 bytes, and whether an answer is wanted.
  private static let length = 34

  /// - Parameter bytes: The contents of a `CopyData` message.
  /// - Returns: nil for another message, such as that of a hot standby.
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
