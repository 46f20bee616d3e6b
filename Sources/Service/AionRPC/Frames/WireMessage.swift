package import AionWire

/// A message in one frame.
package protocol WireMessage {
  init(from reader: inout WireReader) throws(WireError)
  func encode(into writer: inout WireWriter)
}

extension WireMessage {
  package func encoded() -> [UInt8] {
    var writer = WireWriter(reservingCapacity: 128)
    encode(into: &writer)
    return writer.take()
  }

  package init(decoding bytes: [UInt8]) throws(WireError) {
    self = try WireReader.reading(bytes) { reader throws(WireError) in try Self(from: &reader) }
  }

  /// The payload of `frame`, whose kind is known.
  init(in frame: Frame) throws(FrameFault) {
    do throws(WireError) { self = try Self(decoding: frame.payload) } catch {
      throw .undecodable(frame.kind, error)
    }
  }
}
