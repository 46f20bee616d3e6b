public import AionModel

/// The result of a run.
public struct RunReport: Hashable, Sendable {
  public var scenario: Scenario
  /// The first property that did not hold; nil if all did. The run ends there.
  public var violation: Violation?
  /// In simulated time.
  public var duration: Span
  /// The number of simulated events.
  public var events: Int
  /// Equal for two runs exactly if the same events occurred in both.
  public var fingerprint: UInt64
  /// The number of operations of the clients.
  public var operations: Int
  /// The highest log index that was committed.
  public var committed: LogIndex
  /// The number of terms that had a leader.
  package var terms: Int
  /// The number of members that the group has ever had.
  public var replicas: Int
  /// The number of messages that members sent.
  package var envelopes: Int
  /// How often each fault and each rare case occurred.
  package var coverage: CoverageMarks

  /// Whether every property held.
  public var hasPassed: Bool { violation == nil }
}

extension World {
  func report(_ violation: Violation?) -> RunReport {
    noteFaultsOfMessages()
    return RunReport(
      scenario: scenario, violation: violation, duration: now - .start, events: trace.events,
      fingerprint: trace.fingerprint, operations: operations, committed: ledger.lastCommitted,
      terms: ledger.terms, replicas: replicas.count, envelopes: network.tally.sent,
      coverage: coverage)
  }

  private func noteFaultsOfMessages() {
    coverage.note(.loss, times: network.tally.lost)
    coverage.note(.duplication, times: network.tally.duplicated)
    coverage.note(.delay, times: network.tally.delayed)
    coverage.note(.reordering, times: network.tally.reordered)
    coverage.note(.lostAnswer, times: coverage[.answerLost])
    let isDrifting = scenario.faults.drift > 0
    coverage.note(.clockDrift, times: isDrifting ? replicas.count : 0)
  }
}
