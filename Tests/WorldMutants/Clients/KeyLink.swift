import AionModel

/// The network between one client and the group. It loses and delays messages, and a
/// request travels on after its caller has given up.
// Only the scheduler's thread uses it.
final class KeyLink: CommandProposer, @unchecked Sendable {
  /// How many of a hundred messages meet each fault.
  struct Faults {
    var loss = 0
    var delay = 0
  }

  // Only the scheduler's thread uses it.
  private final class Reply<Answer>: @unchecked Sendable {
    var outcome: Result<Answer, ClusterError>?
    let alarm = TaskScheduler.Alarm()
  }

  let group: KeyGroup
  let scheduler: TaskScheduler
  let rights: KeyRights?
  var faults = Faults()
  /// Until this time, its messages are held up.
  private var endOfPartition = Duration.zero
  /// Whether the next write that is no `KeyCall`, such as a renewal, gets its answer just in time,
  /// and the link then fails. A holder is most likely to overstay after that.
  var isAboutToFail = false
  private let timeout: Duration
  /// Wake the messages that are on their way for a long time.
  private var delayed: [TaskScheduler.Alarm] = []

  init(to group: KeyGroup, on scheduler: TaskScheduler, rights: KeyRights?) {
    self.group = group
    self.scheduler = scheduler
    self.rights = rights
    timeout = .milliseconds(scheduler.one(of: [300, 600]))
  }

  var now: WallTime { group.now }

  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    let call = KeyCall.current
    let isLast = isAboutToFail && call == nil
    if isLast { isAboutToFail = false }
    defer { if isLast { cutOff() } }
    return try await exchange(orElse: .outcomeUnknown) { [self] () throws(ClusterError) in
      let admitted = try rights?.confined(batch, using: &scheduler.random) ?? batch
      let applied = try await group.propose(admitted, for: call)
      if isLast { await scheduler.pause(for: timeout * 0.8) }
      return applied
    }
  }

  func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    try body(await snapshot())
  }

  func snapshot() async throws(ClusterError) -> ClusterSnapshot {
    try await request { [group] in group.state }
  }

  /// A linearizable read.
  func request<Answer: Sendable>(
    _ serve: @escaping @Sendable () async throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    try await exchange(orElse: .unreachable(reason: "no answer in time")) {
      [group] () throws(ClusterError) in
      try group.requireLeader()
      return try await serve()
    }
  }

  private func exchange<Answer: Sendable>(
    orElse silence: ClusterError,
    _ serve: @escaping @Sendable () async throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    guard !Task.isCancelled else { throw .cancelled }
    let reply = Reply<Answer>()
    Task.detached { [self] in
      guard await carriesMessage() else { return }
      let outcome: Result<Answer, ClusterError>
      do throws(ClusterError) { outcome = .success(try await serve()) } catch {
        outcome = .failure(error)
      }
      guard await carriesMessage() else { return }
      reply.outcome = outcome
      reply.alarm.ring()
    }
    await scheduler.pause(for: timeout, orUntil: reply.alarm)
    guard let outcome = reply.outcome else { throw Task.isCancelled ? .cancelled : silence }
    return try outcome.get()
  }

  /// Takes the time of one message, and tells whether it arrives.
  func carriesMessage() async -> Bool {
    if scheduler.happens(percent: faults.delay) {
      let alarm = TaskScheduler.Alarm()
      delayed.append(alarm)
      await scheduler.pause(for: scheduler.time(milliseconds: 1...1_500), orUntil: alarm)
    }
    let holdUp = max(endOfPartition - scheduler.now, .zero)
    await scheduler.pause(for: holdUp + scheduler.time(milliseconds: 1...8))
    return !scheduler.happens(percent: faults.loss)
  }

  func cutOff() { endOfPartition = scheduler.now + scheduler.time(milliseconds: 0...2_500) }

  /// Ends the faults. A partition that has begun takes its time.
  func heal() {
    faults = Faults()
    isAboutToFail = false
  }

  /// Lets all delayed messages arrive now.
  func flush() {
    for alarm in delayed { alarm.ring() }
    delayed = []
  }
}
