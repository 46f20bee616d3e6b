import AionInspection
import AionOutput

extension Audience {
  static var ofOutput: Audience { StandardOutput.width == nil ? .program : .person }
}

/// Standard output, buffered because a dump has millions of lines.
struct Output: ~Copyable {
  private var pending: [UInt8] = []

  mutating func line(_ text: String) {
    pending.append(contentsOf: text.utf8)
    pending.append(UInt8(ascii: "\n"))
    if pending.count >= 1 << 16 { flush() }
  }

  mutating func json(_ value: some Encodable) throws {
    line(try value.jsonText())
  }

  mutating func flush() {
    StandardOutput.write(pending)
    pending.removeAll(keepingCapacity: true)
  }

  deinit { StandardOutput.write(pending) }
}
