import Synchronization

/// Free ports of loopback, below the range from which the system assigns ports to outgoing
/// connections.
///
/// A port is free until its member listens, and again during a restart. So none is handed out
/// twice, also not by two processes: each takes ports from blocks whose first port it keeps bound.
package enum FreePorts {
  private static let blockSize = 100
  /// The ports of the newest block that are not handed out yet.
  private static let left = Mutex(0..<0)

  /// - Throws: `RigFailure` when there are none.
  package static func take(_ count: Int) throws(RigFailure) -> [Int] {
    var ports: [Int] = []
    while ports.count < count {
      let port = left.withLock { left in
        if left.isEmpty { left = claimBlock() }
        return left.popFirst()
      }
      guard let port else { throw .noPort }
      if bind(port, keeping: false) { ports.append(port) }
    }
    return ports
  }

  private static func claimBlock() -> Range<Int> {
    let blocks = stride(from: 12_000, to: 32_000, by: blockSize).shuffled()
    return blocks.first { bind($0, keeping: true) }.map { $0 + 1..<$0 + blockSize } ?? 0..<0
  }

  /// No program starts meanwhile: until its `exec` it would hold the port, too.
  private static func bind(_ port: Int, keeping: Bool) -> Bool {
    ProgramStart.alone {
      guard let descriptor = LoopbackSocket.open() else { return false }
      let isBound = LoopbackSocket.bind(descriptor, to: port)
      if !isBound || !keeping { LoopbackSocket.close(descriptor) }
      return isBound
    }
  }
}
