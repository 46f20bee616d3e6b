import CCRC32C

/// The chain of checksums that ties each record of a file to the record before it.
///
/// A swapped, repeated or missing frame breaks the chain even if its own bytes are intact.
struct RecordChain {
  /// The CRC-32C of the previous record's header and of the data frame.
  private(set) var value: UInt32
  /// The checksum of the file's first header. Every record repeats it.
  let tag: UInt32
  /// The CRC-32C of the previous record's header.
  private var previous: UInt32

  /// Begins the chain of a file whose first header is `segmentHeader` and that continues a file
  /// whose chain ended with `value`.
  init(segmentHeader: [UInt8], _ value: UInt32) {
    self.value = value
    previous = segmentHeader.withUnsafeBytes { aion_crc32c(0, $0.baseAddress, $0.count) }
    tag = segmentHeader.withUnsafeBytes { $0.load(UInt32.self, at: 8) }
  }

  /// Begins the chain of a file whose first header is damaged. The first record cannot be tied to
  /// that header.
  init(tag: UInt32) {
    value = 0
    previous = 0
    self.tag = tag
  }

  /// The chain value to store in the header before `frame`.
  func value(for frame: UnsafeRawBufferPointer) -> UInt32 {
    aion_crc32c(previous, frame.baseAddress, frame.count)
  }

  /// Advances to `record`, which begins with its header and has the chain value `value`.
  mutating func advance(to record: UnsafeRawBufferPointer, _ value: UInt32) {
    self.value = value
    previous = aion_crc32c(0, record.baseAddress, min(record.count, PayloadHeader.length))
  }
}
