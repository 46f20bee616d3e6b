import AionModel
package import AionRaft
import AionWire

/// The content of one batch.
package struct LogBatch: Hashable, Sendable {
  package var hardState: HardState?
  package var entries: [Entry] = []
}

extension LogBatch {
  /// Decodes the content of a decompressed frame and checks it against the header.
  package init(
    decoding payload: UnsafeRawBufferPointer, _ header: PayloadHeader, leavingOutCommands: Bool
  ) throws(LogDamage.Finding) {
    if leavingOutCommands, let outline = LogBatch(outlineOf: payload, header) {
      self = outline
      return
    }
    self.init()
    entries.reserveCapacity(header.count)
    do throws(WireError) {
      try decode(payload, leavingOutCommands: leavingOutCommands)
    } catch {
      throw .undecodableRecord(reason: error.description)
    }
    guard entries.count == header.count, (hardState != nil) == header.hasHardState else {
      throw .undecodableRecord(reason: "they do not match the header")
    }
    var expected = header.firstIndex
    for entry in entries {
      guard entry.index == expected else {
        throw .indexGap(expected: expected, found: entry.index)
      }
      expected = expected.next
    }
  }

  private mutating func decode(
    _ payload: UnsafeRawBufferPointer, leavingOutCommands: Bool
  ) throws(WireError) {
    var reader = WireReader(unsafe: payload)
    while let field = try reader.next() {
      switch field.number {
      case 1:
        var nested = try reader.message(field)
        entries.append(try Entry(from: &nested, leavingOutCommands: leavingOutCommands))
      case 2:
        var nested = try reader.message(field)
        hardState = try HardState(from: &nested)
      default: try reader.skip(field)
      }
    }
  }
}
