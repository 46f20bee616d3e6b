import AionWire

/// The payload of an answer, where it lies in its frame: it may be as long as a frame, and is
/// decoded without being copied first.
struct AnswerPayload: Sendable {
  /// An encoded `Response`.
  private let response: [UInt8]
  private let range: Range<Int>

  /// A copy of the payload.
  var bytes: [UInt8] { Array(response[range]) }

  /// The message in the first field, if that has this number and can be decoded.
  @inline(__always)
  func first<Message>(
    _ number: UInt32, _ decode: (inout WireReader) throws(WireError) -> Message
  ) -> Message? {
    response.withUnsafeBytes { bytes in
      var reader = WireReader(unsafe: UnsafeRawBufferPointer(rebasing: bytes[range]))
      guard let field = try? reader.next(), field.number == number,
        var nested = try? reader.message(field)
      else { return nil }
      return try? decode(&nested)
    }
  }

  func decoded<Message: WireMessage>() throws(WireError) -> Message {
    let outcome = response.withUnsafeBytes { bytes -> Result<Message, WireError> in
      var reader = WireReader(unsafe: UnsafeRawBufferPointer(rebasing: bytes[range]))
      do throws(WireError) { return .success(try Message(from: &reader)) } catch {
        return .failure(error)
      }
    }
    return try outcome.get()
  }
}

extension AnswerPayload {
  /// How a request ended. A failure is long and rare, so it has memory of its own.
  enum Outcome: Sendable {
    case success(AnswerPayload)
    indirect case failure(RequestFailure)

    func get() throws(RequestFailure) -> AnswerPayload {
      switch self {
      case .success(let payload): return payload
      case .failure(let failure): throw failure
      }
    }
  }

  /// The outcome that a response frame has.
  static func outcome(in frame: Frame) throws(FrameFault) -> Outcome {
    let payload = frame.payload
    if let range = range(ofAnswerIn: payload) {
      return .success(AnswerPayload(response: payload, range: range))
    }
    switch try Response(in: frame) {
    case .answer(let bytes): return .success(AnswerPayload(response: bytes, range: bytes.indices))
    case .failure(let failure): return .failure(failure)
    }
  }

  /// Where the answer is in a `Response` that begins with it, as those of all releases do.
  private static func range(ofAnswerIn response: [UInt8]) -> Range<Int>? {
    try? WireReader.reading(response) { reader throws(WireError) -> Range<Int>? in
      guard let field = try reader.next(), field.number == 1 else { return nil }
      let answer = try reader.message(field)
      return answer.offset..<reader.offset
    }
  }
}
