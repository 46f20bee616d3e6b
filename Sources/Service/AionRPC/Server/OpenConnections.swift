import NIOCore
import Synchronization

/// The open connections of a listener.
final class OpenConnections: Sendable {
  /// Checks a caller again, and returns why its connection must end; nil if it may stay.
  typealias Review = @Sendable () -> HelloRefusal?

  private struct State {
    var connections: [ObjectIdentifier: Entry] = [:]
    var isClosing = false
  }

  private struct Entry {
    var channel: any Channel
    /// The connection's share of the limit; nil if the limit was reached.
    var slot: ConnectionSlot?
    /// nil until the caller has been accepted.
    var review: Review?
  }

  private let state = Mutex(State())

  /// - Parameter slot: Kept until the channel is closed.
  /// - Returns: false if the listener is closing.
  func add(_ channel: any Channel, with slot: ConnectionSlot?) -> Bool {
    let isTaken = state.withLock { state in
      if !state.isClosing {
        state.connections[ObjectIdentifier(channel)] = Entry(channel: channel, slot: slot)
      }
      return !state.isClosing
    }
    guard isTaken else { return false }
    channel.closeFuture.whenComplete { _ in
      self.state.withLock { _ = $0.connections.removeValue(forKey: ObjectIdentifier(channel)) }
    }
    return true
  }

  /// The slot of a connection; nil if it has none, or has ended.
  func slot(of channel: any Channel) -> ConnectionSlot? {
    state.withLock { $0.connections[ObjectIdentifier(channel)].flatMap(\.slot) }
  }

  /// Sets how the caller of a connection is checked again. Call it on the channel's event loop.
  func setReview(of channel: any Channel, _ review: @escaping Review) {
    state.withLock { $0.connections[ObjectIdentifier(channel)]?.review = review }
  }

  /// Checks every accepted caller again, and closes the connections of those that are refused.
  func review() {
    // In any order: each is closed by itself.
    for channel in state.withLock({ $0.connections.values.map(\.channel) }) { review(channel) }
  }

  /// The same for one connection. That happens on its event loop, so not in the middle of a hello.
  func review(_ channel: any Channel) {
    channel.eventLoop.execute {
      let entry = self.state.withLock { $0.connections[ObjectIdentifier(channel)] }
      guard let refusal = entry?.review?() else { return }
      // Unlike the channel, this handles no more frames while TLS waits for the other side's close.
      let connection = try? channel.pipeline.syncOperations.handler(type: Connection.self)
      connection?.close(because: .refused(refusal))
    }
  }

  /// Closes all connections, and waits until their conversations have ended.
  func close() async {
    let channels = state.withLock { state in
      state.isClosing = true
      return state.connections.values.map(\.channel)
    }
    for channel in channels {
      // The last answers are in the outbox after one iteration of the event loop, and with the
      // system after two.
      let loop = channel.eventLoop
      loop.execute { loop.execute { channel.close(promise: nil) } }
    }
    for channel in channels { try? await channel.closeFuture.get() }
  }
}

/// Counts the open connections, up to a limit.
final class ConnectionCounter: Sendable {
  private let taken = Atomic<Int>(0)
  private let limit: Int

  init(limit: Int) { self.limit = limit }

  func take() -> Bool {
    guard taken.add(1, ordering: .relaxed).newValue <= limit else {
      giveBack()
      return false
    }
    return true
  }

  func giveBack() { taken.subtract(1, ordering: .relaxed) }
}

/// One connection's share of the limit. It is given back when the connection ends, also after a
/// move to another event loop.
final class ConnectionSlot: Sendable {
  private let counter: ConnectionCounter
  private let meters: TransportMeters

  /// nil if the limit is reached.
  init?(of counter: ConnectionCounter, _ meters: TransportMeters) {
    guard counter.take() else { return nil }
    self.counter = counter
    self.meters = meters
    meters.acceptedConnections.add()
  }

  deinit {
    counter.giveBack()
    meters.endedConnections.add()
  }
}
