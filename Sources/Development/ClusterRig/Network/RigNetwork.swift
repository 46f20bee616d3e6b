import Foundation
import Synchronization

/// A proxy before each member of a rig. It passes on bytes as the rules of the links say.
///
/// One thread moves all bytes, under a lock: once `set` has returned, nothing passes against the
/// new rules.
final class RigNetwork: Sendable {
  fileprivate struct State {
    var doors: [Door] = []
    var relays: [Relay] = []
    var rules = LinkRules()
    var processes: [Int: Int32] = [:]
    /// Whether the state has changed since the thread last looked.
    var isChanged = false
    var isClosed = false
  }

  /// The listening socket before a member.
  fileprivate struct Door {
    var descriptor: Int32
    var port: Int
    var node: Int
    var nodePort: Int
  }

  private let state = Mutex(State())
  /// A byte in this pipe wakes the thread.
  private let bell: (reader: Int32, writer: Int32)

  init() throws(RigFailure) {
    var ends: [Int32] = [-1, -1]
    guard pipe(&ends) == 0 else { throw .system("no pipe for the network of the rig") }
    for end in ends { LoopbackSocket.setNonBlocking(end) }
    bell = (ends[0], ends[1])
    Thread.detachNewThread { [self] in run() }
  }

  /// Listens at `port` for the member.
  func open(_ port: Int, for node: Int, at nodePort: Int) throws(RigFailure) {
    guard let descriptor = LoopbackSocket.open() else { throw .noPort }
    LoopbackSocket.prepare(descriptor)
    LoopbackSocket.allowReuse(descriptor)
    guard LoopbackSocket.bind(descriptor, to: port), listen(descriptor, 1_024) == 0 else {
      close(descriptor)
      throw .noPort
    }
    let door = Door(descriptor: descriptor, port: port, node: node, nodePort: nodePort)
    change { $0.doors.append(door) }
  }

  /// Sets the process that a member is running as.
  func note(_ process: Int32?, of node: Int) {
    change { state in
      state.processes = SocketOwners.running(among: state.processes)
      state.processes[node] = process
      state.identify()
    }
  }

  /// Changes the rules. They apply once this returns.
  func set(_ edit: (inout LinkRules) -> Void) {
    change { state in
      // Identifies callers that connected before their process was noted.
      state.identify()
      edit(&state.rules)
    }
  }

  /// Ends all connections.
  func shut() {
    change { $0.isClosed = true }
  }

  private func change(_ edit: (inout State) -> Void) {
    state.withLock { state in
      guard !state.isClosed else { return }
      edit(&state)
      state.isChanged = true
      // Written under the lock, because the thread closes the pipe when it ends.
      var byte: UInt8 = 1
      _ = write(bell.writer, &byte, 1)
    }
  }
}

// MARK: - The thread

extension RigNetwork {
  private func run() {
    var isOver = false
    while !isOver {
      var interests = state.withLock { $0.interests }
      interests.append(pollfd(fd: bell.reader, events: Int16(POLLIN), revents: 0))
      _ = poll(&interests, nfds_t(interests.count), -1)
      var bytes: (UInt64, UInt64) = (0, 0)
      _ = read(bell.reader, &bytes, 16)
      isOver = state.withLock { $0.move(toldOf: interests) }
    }
    close(bell.reader)
    close(bell.writer)
  }
}

extension RigNetwork.State {
  /// The events to poll for: two for each relay, then one for each door.
  fileprivate var interests: [pollfd] {
    relays.flatMap { $0.interests(under: rules) }
      + doors.map { pollfd(fd: $0.descriptor, events: Int16(POLLIN), revents: 0) }
  }

  /// Moves bytes and accepts connections. The relays are still those that were polled: only this
  /// function adds and removes any.
  ///
  /// - Returns: Whether the network is closed.
  fileprivate mutating func move(toldOf events: [pollfd]) -> Bool {
    guard !isClosed else {
      close()
      return true
    }
    for place in relays.indices
    where isChanged || events[2 * place].revents != 0 || events[2 * place + 1].revents != 0 {
      relays[place].move(under: rules)
    }
    isChanged = false
    takeCallers()
    relays.removeAll(where: \.isOver)
    return false
  }

  private mutating func close() {
    for place in relays.indices { relays[place].end(resetting: true) }
    for door in doors { LoopbackSocket.close(door.descriptor) }
    relays = []
    doors = []
  }

  private mutating func takeCallers() {
    let known = relays.count
    for door in doors {
      while let caller = LoopbackSocket.accept(at: door.descriptor) {
        LoopbackSocket.prepare(caller.descriptor)
        let ports = (caller.port, UInt16(door.port))
        relays.append(
          Relay(caller.descriptor, ports: ports, to: door.node, at: door.nodePort))
      }
    }
    guard relays.count > known else { return }
    identify()
    for place in known..<relays.count { relays[place].move(under: rules) }
  }

  fileprivate mutating func identify() {
    guard relays.contains(where: { $0.caller == .clients }) else { return }
    let owners = SocketOwners(among: processes)
    for place in relays.indices where relays[place].caller == .clients {
      let ports = relays[place].ports
      if let node = owners.member(from: ports.caller, to: ports.proxy) {
        relays[place].caller = .node(node)
      }
    }
  }
}
