import AionModel
import Synchronization

/// The newest connection over which each member sends its messages.
///
/// A member that has made another connection is alive, even when the one before ends: that end may
/// be noticed long afterwards.
final class Callers: Sendable {
  /// A member's process, as it has introduced itself.
  struct Caller: Sendable {
    var peer: PeerIdentity
    /// `Hello.process`.
    var process: UInt64
    /// The IP address that it called from.
    var origin: String
  }

  /// A connection that is open, as far as this process knows.
  struct Present: Sendable {
    var caller: Caller
    /// Checks whether the process is still alive; the answer is given once, on any thread.
    var checkLife: @Sendable (_ answer: @escaping @Sendable (Bool) -> Void) -> Void
    fileprivate var number = 0

    init(
      _ caller: Caller,
      checkLife: @escaping @Sendable (_ answer: @escaping @Sendable (Bool) -> Void) -> Void
    ) {
      self.caller = caller
      self.checkLife = checkLife
    }
  }

  private struct State {
    var last = 0
    var newest: [ReplicaID: Present] = [:]
  }

  private let state = Mutex(State())

  /// A connection of a member has begun.
  ///
  /// - Returns: The number to pass to `ended`; nil when another process was accepted as the same
  ///   member at the same time.
  func began(_ present: Present) -> Int? {
    state.withLock { state in
      if let other = state.newest[present.caller.peer.replica],
        present.caller.isRival(of: other.caller)
      {
        return nil
      }
      state.last += 1
      var present = present
      present.number = state.last
      state.newest[present.caller.peer.replica] = present
      return state.last
    }
  }

  /// A connection has ended.
  ///
  /// - Returns: Whether the member has made no other one since.
  func ended(_ connection: Int, of peer: ReplicaID) -> Bool {
    state.withLock { state in
      guard state.newest[peer]?.number == connection else { return false }
      state.newest[peer] = nil
      return true
    }
  }

  /// Another process that is connected as the same member; it may have ended unnoticed. Processes
  /// of earlier releases send no number that tells them apart.
  func rival(of caller: Caller) -> Present? {
    let present = state.withLock { $0.newest[caller.peer.replica] }
    return present.flatMap { caller.isRival(of: $0.caller) ? $0 : nil }
  }

  /// The process does not answer: another one may take its place.
  func forget(_ present: Present) {
    _ = ended(present.number, of: present.caller.peer.replica)
  }
}

extension Callers.Caller {
  fileprivate func isRival(of other: Self) -> Bool {
    process != 0 && other.process != 0 && process != other.process
  }
}

extension ReplicaTwins {
  init(_ present: Callers.Caller, refused: Callers.Caller) {
    // If both advertise one address, as a host name may be shared, the addresses of their
    // connections tell them apart.
    let isShared = present.peer.address == refused.peer.address
    func place(_ caller: Callers.Caller) -> String {
      isShared ? "\(caller.peer.address) (\(caller.origin))" : caller.peer.address
    }
    self.init(
      replica: present.peer.replica, address: place(present), refused: place(refused))
  }
}
