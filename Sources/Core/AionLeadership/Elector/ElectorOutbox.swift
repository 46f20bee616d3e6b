package import AionModel

/// What the elections have shown since the planners last asked.
package struct PlannerNews: Sendable {
  /// Whether voters, stops or sick replicas have changed, so that planners may go on.
  package fileprivate(set) var hasChanges = false
  package fileprivate(set) var hasHandedOver = false
  /// Of the shards that were judged.
  package fileprivate(set) var learners: [ShardKey: [HostedLearner]] = [:]
}

/// What the elector has to tell its owner.
///
/// Invariant: each item is taken once, and no decision of the elector reads any.
struct ElectorOutbox: Sendable {
  private var events: [ShardEvent] = []
  private var news = PlannerNews()

  mutating func add(_ event: ShardEvent) {
    events.append(event)
    if event.kind == .handedOver { news.hasHandedOver = true }
  }

  mutating func add(_ census: Census) {
    events = events.isEmpty ? census.events : events + census.events
  }

  mutating func promptPlanners() { news.hasChanges = true }

  mutating func note(_ learners: [HostedLearner]?, of key: ShardKey) {
    if learners != nil || !news.learners.isEmpty { news.learners[key] = learners }
  }

  mutating func takeEvents() -> [ShardEvent] { exchange(&events, with: []) }
  mutating func takeNews() -> PlannerNews { exchange(&news, with: PlannerNews()) }
}
