public import AionModel

/// The reason why a record is invalid, before it is known whether this is damage or the trace of a
/// crash.
enum RecordFailure: Error {
  case file(FileError)
  /// `record` is the range of the record, as far as it is known.
  case finding(LogDamage.Finding, record: Range<ByteCount>)
  /// Certain damage: the record's header is verified, so no crash can have caused this.
  case certain(LogDamage.Finding)
}

/// A last batch that a crash left incomplete. It was never acknowledged.
public struct TornTail: Hashable, Sendable {
  /// The path of the segment, relative to the data directory.
  public var file: String
  /// The range from the start of the incomplete batch to the last byte that is not zero.
  public var range: Range<ByteCount>
  /// The newest index before the batch.
  public var after: LogIndex
  public var finding: LogDamage.Finding
}
