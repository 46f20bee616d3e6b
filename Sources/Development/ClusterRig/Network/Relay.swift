#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// A connection from a caller to a member's proxy, and the proxy's connection to the member.
struct Relay: Sendable {
  /// The ports that identify the caller.
  let ports: (caller: UInt16, proxy: UInt16)
  let node: Int
  private let nodePort: Int
  /// The caller; `clients` until it is identified as a member.
  var caller = LinkEnd.clients
  private let callerSide: Int32
  /// nil until the links pass in both directions, so that a connection can open.
  private var nodeSide: Int32?
  private var forward = Flow()
  private var backward = Flow()
  private(set) var isOver = false

  init(_ descriptor: Int32, ports: (caller: UInt16, proxy: UInt16), to node: Int, at port: Int) {
    callerSide = descriptor
    self.ports = ports
    self.node = node
    nodePort = port
  }

  private func rules(_ links: LinkRules) -> (forward: LinkRule, backward: LinkRule) {
    (links[caller, .node(node)], links[.node(node), caller])
  }

  /// The events to poll for: first the caller's side, then the member's; always two.
  func interests(under links: LinkRules) -> [pollfd] {
    let rules = rules(links)
    let isOpen = nodeSide != nil
    // Before the connection is open, the caller's side is read only to notice that the caller has
    // given up.
    let reads = forward.wantsToRead && (!isOpen || rules.forward == .pass)
    let callerSide = Self.interest(
      in: self.callerSide, reading: reads,
      writing: backward.wantsToWrite && rules.backward == .pass)
    return [
      callerSide,
      Self.interest(
        in: nodeSide ?? -1, reading: backward.wantsToRead && rules.backward == .pass,
        writing: forward.wantsToWrite && rules.forward == .pass),
    ]
  }

  /// A side without events is left out: `poll` would report its end again and again.
  private static func interest(in side: Int32, reading: Bool, writing: Bool) -> pollfd {
    let events = (reading ? Int16(POLLIN) : 0) | (writing ? Int16(POLLOUT) : 0)
    return pollfd(fd: events == 0 ? -1 : side, events: events, revents: 0)
  }

  /// Passes on the bytes that the rules let through.
  mutating func move(under links: LinkRules) {
    let rules = rules(links)
    if rules.forward == .reset || rules.backward == .reset { return end(resetting: true) }
    guard let nodeSide = opened(rules) else { return waitForBeginning() }
    if rules.forward == .pass {
      forward.read(from: callerSide)
      forward.write(to: nodeSide)
    }
    if rules.backward == .pass {
      backward.read(from: nodeSide)
      backward.write(to: callerSide)
    }
    if forward.isFinished && forward.wasReset || backward.isFinished && backward.wasReset {
      end(resetting: true)
    } else if isDone(forward, backward) {
      end(resetting: false)
    }
  }

  private func isDone(_ one: Flow, _ other: Flow) -> Bool {
    one.isFinished && (other.isFinished || other.isBroken) || other.isFinished && one.isBroken
  }

  /// The connection to the member. It is opened once the links pass in both directions.
  private mutating func opened(_ rules: (forward: LinkRule, backward: LinkRule)) -> Int32? {
    if let nodeSide { return nodeSide }
    guard rules.forward == .pass, rules.backward == .pass else { return nil }
    guard let side = LoopbackSocket.open() else { return nil }
    LoopbackSocket.prepare(side)
    guard LoopbackSocket.connect(side, to: nodePort) || errno == EINPROGRESS else {
      LoopbackSocket.close(side)
      end(resetting: true)
      return nil
    }
    nodeSide = side
    return side
  }

  private mutating func waitForBeginning() {
    guard !isOver else { return }
    forward.read(from: callerSide)
    if forward.hasEnded { end(resetting: false) }
  }

  mutating func end(resetting: Bool) {
    guard !isOver else { return }
    isOver = true
    for side in [callerSide, nodeSide].compactMap({ $0 }) {
      if resetting { LoopbackSocket.resetWhenClosed(side) }
      LoopbackSocket.close(side)
    }
  }
}
