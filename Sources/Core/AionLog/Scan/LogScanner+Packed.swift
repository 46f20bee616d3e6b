package import AionModel

// For a reader that decompresses several batches at a time, each on its own thread.

/// A compressed batch. Its bytes are verified, but its entries are not.
package struct PackedBatch: Sendable {
  package let header: PayloadHeader
  fileprivate let frame: [UInt8]
}

extension LogScanner {
  /// Returns the next batches of the segment that have intact bytes, until their compressed and
  /// uncompressed sizes together reach `size`. Both sizes count, because a frame may expand to two
  /// hundred times its length. Empty if the next record is not an intact batch.
  ///
  /// The caller must pass the content of each batch to `accept` before it reads anything else.
  package mutating func packedBatches(upTo size: ByteCount) throws(LogFault) -> [PackedBatch] {
    guard announced == nil, rejectedBatch == nil else { return [] }
    var batches: [PackedBatch] = []
    var total = ByteCount.zero
    while total < size, segment?.isAtBatch == true {
      // The scanner stays at a damaged batch, so that `next` reports it.
      guard case .batch(let header)? = try? segment?.next(),
        let frame = try segment?.frame(of: header)
      else { break }
      batches.append(PackedBatch(header: header, frame: [UInt8](frame)))
      total += header.totalLength + header.unpackedLength
    }
    return batches
  }

  /// Checks a batch from `packedBatches` against the batches before it.
  package mutating func accept(
    _ header: PayloadHeader, _ batch: LogBatch
  ) throws(LogDamage.Finding) {
    try sequence.accept(header, batch)
    segment?.lastIntact = sequence.last.index
  }
}

extension ArraySlice<PackedBatch> {
  /// Decompresses and decodes the batches.
  package func unpacked(leavingOutCommands: Bool) throws(LogDamage.Finding) -> [LogBatch] {
    guard let decoder = BatchDecoder() else { throw .undecodableFrame(reason: "no memory") }
    decoder.leavesOutCommands = leavingOutCommands
    var batches: [LogBatch] = []
    batches.reserveCapacity(count)
    for packed in self {
      batches.append(
        try packed.frame.withBytes { (frame) throws(LogDamage.Finding) in
          try decoder.decode(frame, packed.header)
        })
    }
    return batches
  }
}

extension SegmentScanner {
  /// Whether the next record begins like a batch. Its header is not verified.
  fileprivate var isAtBatch: Bool {
    guard let start = try? bytes(PayloadHeader.length) else { return false }
    return HeaderFrame.kind(of: start) == .batch
  }
}
