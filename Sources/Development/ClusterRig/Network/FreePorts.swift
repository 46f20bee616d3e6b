import Synchronization

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// Free ports of loopback, below the range from which the system assigns ports to outgoing
/// connections.
package enum FreePorts {
  private static let range = 12_000..<32_000
  /// Ports that this process has handed out. None is handed out twice, since a port is free until
  /// the member listens.
  private static let given = Mutex<Set<Int>>([])

  /// - Throws: `RigFailure` when there are none.
  package static func take(_ count: Int) throws(RigFailure) -> [Int] {
    var ports: [Int] = []
    for _ in 0..<10_000 where ports.count < count {
      let port = Int.random(in: range)
      guard given.withLock({ $0.insert(port).inserted }), isFree(port) else { continue }
      ports.append(port)
    }
    guard ports.count == count else { throw .noPort }
    return ports
  }

  /// No program starts meanwhile: until its `exec` it would hold the port, too.
  private static func isFree(_ port: Int) -> Bool {
    ProgramStart.alone {
      guard let descriptor = LoopbackSocket.open() else { return false }
      defer { close(descriptor) }
      return LoopbackSocket.bind(descriptor, to: port)
    }
  }
}
