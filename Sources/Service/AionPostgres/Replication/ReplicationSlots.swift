package import AionCatalog
package import AionModel
package import AionSQL
import Synchronization

/// What this member remembers of clients that follow the control plane: up to where each has
/// everything. A slot keeps no part of the log, so a forgotten one costs nothing but its place.
package final class ReplicationSlots: Sendable {
  /// A version of the state that the client had, or will have, at a place of the stream.
  struct Checkpoint: Sendable {
    var position: LogSequenceNumber
    var state: ClusterSnapshot
  }

  fileprivate struct Slot {
    var status: SlotStatus
    /// The connection with which a temporary one ends.
    var owner: UInt32?
    /// Whether it was made for a subscription of another member, which keeps its place itself: it
    /// is on no disk, and gives way to others.
    var isSpare = false
    /// In their order; of those that the client has confirmed only the newest is needed.
    var checkpoints: [Checkpoint] = []
    /// Up to where the client may have received anything.
    var reach = LogSequenceNumber.zero
    /// Whether anybody has streamed from it.
    var wasUsed = false
    var lastUse = ContinuousClock.now

    init(_ status: SlotStatus) { self.status = status }

    var isLasting: Bool { owner == nil && !isSpare }
  }

  private struct State {
    var slots: [String: Slot] = [:]
    /// Whether the file has other slots or places.
    var isChanged = false
    /// They wait for the end of some stream.
    var waiting: [AsyncStream<Void>.Continuation] = []
  }

  /// Versions that a slot keeps; they share all that did not change between them.
  private static let mostCheckpoints = 32

  private let state = Mutex(State())
  private let limit: Int
  /// Held while the file is written.
  let file = Mutex(())

  package init(limit: Int) { self.limit = limit }

  /// In the order of their names.
  package var all: [SlotStatus] { statuses { _ in true } }

  private func statuses(where isMeant: (Slot) -> Bool) -> [SlotStatus] {
    state.withLock { $0.slots.values.filter(isMeant).map(\.status) }.sorted { $0.name < $1.name }
  }

  /// Brings back a slot of an earlier run of the process.
  func restore(_ status: SlotStatus) { state.withLock { $0.slots[status.name] = Slot(status) } }

  /// Those that outlive the process; nil when nothing about them has changed since the last call.
  func takeChanged() -> [SlotStatus]? {
    let isChanged = state.withLock { state in
      defer { state.isChanged = false }
      return state.isChanged
    }
    return isChanged ? statuses(where: \.isLasting) : nil
  }

  func markChanged() { state.withLock { $0.isChanged = true } }

  // MARK: - Making and dropping

  /// - Parameter state: The version from which the slot goes on.
  package func create(
    _ request: ReplicationCommand.SlotRequest, at state: ClusterSnapshot, by process: UInt32
  ) throws(PostgresError) {
    let position = LogSequenceNumber(after: state.applied)
    var slot = Slot(
      SlotStatus(
        name: request.name, plugin: request.plugin, isTemporary: request.isTemporary,
        confirmed: position))
    slot.owner = request.isTemporary ? process : nil
    slot.checkpoints = [Checkpoint(position: position, state: state)]
    try self.state.withLock { [slot] state throws(PostgresError) in try add(slot, to: &state) }
  }

  private func add(_ slot: Slot, to state: inout State) throws(PostgresError) {
    let name = slot.status.name
    guard state.slots[name] == nil else {
      throw PostgresError(
        .duplicateObject, "replication slot \"\(name)\" already exists",
        hint: "A subscription that is dropped at another member leaves its slot here; "
          + "pg_recvlogical --drop-slot --slot=\(name) drops it.")
    }
    if state.slots.count >= limit {
      let spare = state.slots.values.filter { $0.isSpare && $0.status.stream == nil }
      guard let oldest = spare.min(by: { $0.lastUse < $1.lastUse }) else { throw .full(limit) }
      state.slots[oldest.status.name] = nil
    }
    state.slots[name] = slot
    state.isChanged = state.isChanged || slot.isLasting
  }

  /// - Returns: Whether there was one.
  func drop(_ name: String) throws(PostgresError) -> Bool {
    try state.withLock { state throws(PostgresError) in
      guard let slot = state.slots[name] else { return false }
      if let stream = slot.status.stream { throw .active(name, stream.process) }
      state.slots[name] = nil
      state.isChanged = state.isChanged || slot.isLasting
      return true
    }
  }

  /// Returns once nobody streams from a slot, or when the task is cancelled.
  func waitForEnd(of name: String) async {
    while !Task.isCancelled {
      let (ends, waiter) = AsyncStream<Void>.makeStream()
      let isActive = state.withLock { state in
        guard state.slots[name]?.status.stream != nil else { return false }
        state.waiting.append(waiter)
        return true
      }
      guard isActive else { return }
      for await _ in ends {}
    }
  }

  /// Ends the stream from a slot.
  func end(_ name: String, by process: UInt32) { end(by: process) { $0 == name } }

  /// Ends what belongs to a connection.
  func leave(_ process: UInt32) {
    state.withLock { state in
      state.slots = state.slots.filter { $0.value.owner != process }
    }
    end(by: process) { _ in true }
  }

  private func end(by process: UInt32, where isMeant: (String) -> Bool) {
    let waiting = state.withLock { state in
      for (name, slot) in state.slots
      where slot.status.stream?.process == process && isMeant(name) {
        state.slots[name]?.status.stream = nil
        state.slots[name]?.lastUse = .now
      }
      defer { state.waiting = [] }
      return state.waiting
    }
    for waiter in waiting { waiter.finish() }
  }

  // MARK: - Versions

  /// The last entry in the oldest version that is held; nil: none is.
  var oldestVersion: LogIndex? {
    state.withLock { state in
      state.slots.values.compactMap(\.checkpoints.first?.state.applied).min()
    }
  }

  /// Lets go of versions: of those from which the changes are no longer all kept, and of those of
  /// forgotten slots. Their clients get a whole copy, should they come again.
  ///
  /// - Parameters:
  ///   - oldest: Every change from there on is kept.
  ///   - time: Slots without a client since then are forgotten.
  package func forget(before oldest: LogIndex, unusedSince time: ContinuousClock.Instant) {
    state.withLock { state in
      for (name, slot) in state.slots {
        let isForgotten = slot.status.stream == nil && slot.lastUse < time
        state.slots[name]?.checkpoints.removeAll {
          isForgotten || $0.state.applied.next < oldest
        }
      }
    }
  }

  // MARK: - Streaming

  /// Where a stream begins.
  struct Start: Sendable {
    /// How changes are written.
    var plugin: OutputPlugin
    /// From where on the client wants them.
    var position: LogSequenceNumber
    /// The last version before that which is still known.
    var checkpoint: Checkpoint?
    /// Whether there was a stream from the slot before.
    var isAgain: Bool
  }

  /// Takes a slot for a stream.
  ///
  /// Subscriptions know themselves how far they are, and clients may say it. They go on also where
  /// their slot is not known: on another member than before.
  func begin(
    _ request: ReplicationCommand.StreamRequest, for stream: SlotStatus.Stream
  ) throws(PostgresError) -> Start {
    try state.withLock { state throws(PostgresError) in
      let name = request.slot
      if state.slots[name] == nil {
        guard request.isSubscription || request.position != .zero else { throw .unknownSlot(name) }
        var slot = Slot(
          SlotStatus(
            name: name, plugin: request.isSubscription ? .pgoutput : .json, isTemporary: false,
            confirmed: request.position))
        slot.isSpare = request.isSubscription
        try add(slot, to: &state)
      }
      guard var slot = state.slots[name] else { throw .unknownSlot(name) }
      if let other = slot.status.stream { throw .active(name, other.process) }
      guard slot.status.plugin == .pgoutput || !request.isSubscription else {
        throw PostgresError(
          .invalidParameterValue, "replication slot \"\(name)\" gives lines of JSON",
          hint: "Subscriptions need a slot for pgoutput; CREATE SUBSCRIPTION makes one.")
      }
      let position = max(request.position, slot.status.confirmed)
      let start = Start(
        plugin: slot.status.plugin, position: position,
        checkpoint: slot.checkpoints.last { $0.position <= position }, isAgain: slot.wasUsed)
      slot.status.stream = stream
      slot.wasUsed = true
      state.slots[name] = slot
      return start
    }
  }

  /// Up to where everything was sent in the current stream.
  func position(of name: String) -> LogSequenceNumber {
    state.withLock { $0.slots[name]?.status.stream?.sent ?? .zero }
  }

  /// The client may confirm everything before this place from now on.
  func sends(_ name: String, through position: LogSequenceNumber) {
    state.withLock { $0.slots[name]?.reach = position }
  }

  /// - Parameter state: The version at that place, to go on from later.
  func sent(_ name: String, through position: LogSequenceNumber, _ state: ClusterSnapshot?) {
    self.state.withLock { all in
      all.slots[name]?.status.stream?.sent = position
      guard let state else { return }
      all.slots[name]?.checkpoints.append(Checkpoint(position: position, state: state))
      all.slots[name]?.thin(to: Self.mostCheckpoints)
    }
  }

  /// - Returns: Up to where everything was sent.
  func received(_ status: StandbyStatus, for name: String) -> LogSequenceNumber {
    state.withLock { state in
      guard var slot = state.slots[name], let sent = slot.status.stream?.sent else { return .zero }
      slot.status.stream?.written = status.written
      slot.status.stream?.applied = status.applied
      slot.status.stream?.lastReply = status.time
      // Nobody has what was not sent.
      let flushed = min(status.flushed, slot.reach)
      if flushed > slot.status.confirmed {
        slot.status.confirmed = flushed
        slot.forgetConfirmed()
        state.isChanged = state.isChanged || slot.isLasting
      }
      state.slots[name] = slot
      return sent
    }
  }
}

extension ReplicationSlots.Slot {
  fileprivate mutating func forgetConfirmed() {
    let newest = checkpoints.lastIndex { $0.position <= status.confirmed } ?? 0
    checkpoints.removeSubrange(..<newest)
  }

  /// A stream that goes on between two versions takes the changes from the earlier one on.
  fileprivate mutating func thin(to most: Int) {
    guard checkpoints.count > most else { return }
    checkpoints = checkpoints.enumerated().filter { $0.offset % 2 == 0 }.map(\.element)
  }
}

extension PostgresError {
  static func unknownSlot(_ name: String) -> PostgresError {
    PostgresError(
      .undefinedObject, "replication slot \"\(name)\" does not exist",
      hint: "Slots belong to one member. --create-slot makes one here; with --startpos it goes on "
        + "from where another one was.")
  }

  fileprivate static func full(_ limit: Int) -> PostgresError {
    PostgresError(
      "53400", "all replication slots are in use", detail: "A member has \(limit).",
      hint: "SELECT * FROM pg_replication_slots shows them; "
        + "pg_recvlogical --drop-slot --slot=NAME drops one.")
  }

  fileprivate static func active(_ name: String, _ process: UInt32) -> PostgresError {
    PostgresError("55006", "replication slot \"\(name)\" is active for PID \(process)")
  }
}
