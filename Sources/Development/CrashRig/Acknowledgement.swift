public import AionCluster

/// The record of one acknowledged write, from the child to its parent: 24 bytes, little endian. The
/// child writes it with one call, and it is shorter than `PIPE_BUF`, so the pipe never holds only
/// part of a record.
///
///     0  task      UInt64
///     8  sequence  UInt64  the task's n-th write, from 1
///     16 index     UInt64  the log index at which it was made
public struct Acknowledgement: Hashable, Sendable {
  /// The length of a record in bytes.
  public static let length = 24

  public var task: Int
  public var sequence: UInt64
  public var index: LogIndex

  public init(task: Int, sequence: UInt64, index: LogIndex) {
    self.task = task
    self.sequence = sequence
    self.index = index
  }

  var bytes: [UInt8] {
    [UInt64(task), sequence, index.rawValue].flatMap { word in
      withUnsafeBytes(of: word.littleEndian) { [UInt8]($0) }
    }
  }

  /// - Parameter bytes: Exactly `length` bytes.
  init(bytes: ArraySlice<UInt8>) {
    let words: [UInt64] = [0, 8, 16].map { (offset: Int) in
      let word = bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: UInt64.self) }
      return UInt64(littleEndian: word)
    }
    self.init(task: Int(words[0]), sequence: words[1], index: LogIndex(words[2]))
  }
}
