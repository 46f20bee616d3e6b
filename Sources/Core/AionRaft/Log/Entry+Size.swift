package import AionModel

extension Entry {
  /// The size of the payload, which counts against the limit on uncommitted proposals. An empty
  /// entry has size 0, so that a new leader's first entry is never refused.
  var payloadSize: ByteCount { payload.size }

  /// The encoded size of the entry, which counts against the sizes of messages and outputs.
  package var countedSize: ByteCount {
    let frame = 4 + Entry.varintLength(term.rawValue) + Entry.varintLength(index.rawValue)
    let payload = payloadSize.bytes
    let body = payload == 0 ? 0 : 1 + payload + Entry.varintLength(UInt64(payload))
    return ByteCount(frame + body)
  }

  /// The approximate size of the entry in memory.
  package var heldSize: ByteCount { payloadSize + ByteCount(112) }

  private static func varintLength(_ value: UInt64) -> Int {
    (70 - (value | 1).leadingZeroBitCount) / 7
  }
}

extension Entry.Payload {
  var size: ByteCount {
    switch self {
    case .empty: .zero
    case .command(let bytes): ByteCount(bytes.count)
    case .configuration(let change): change.countedSize
    }
  }
}

extension ConfigurationChange {
  /// The size of the change. It is 0 for a change that leaves a joint configuration, so that this
  /// change is never refused for its size.
  package var countedSize: ByteCount {
    steps.isEmpty && context.isEmpty ? .zero : ByteCount(6 * steps.count + context.count + 2)
  }

  /// Whether the change leaves the joint configuration.
  var leavesJoint: Bool { steps.isEmpty }
}
