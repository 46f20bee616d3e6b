package import AionModel

/// The plans of one step of a maintenance pass.
package struct StepPlans: Sendable {
  enum Kind {
    case repairs([ReplicaRepairPlan])
    case removals([LearnerRemovalPlan])
    case transfers([LeadershipTransferPlan])
  }

  let kind: Kind

  init(_ kind: Kind) { self.kind = kind }

  package var changes: [ShardChange] {
    switch kind {
    case .repairs(let plans): plans.map { ShardChange($0) }
    case .removals(let plans): plans.map { ShardChange($0) }
    case .transfers(let plans): plans.map { ShardChange($0) }
    }
  }
}

/// A plan of any kind.
package struct ShardChange: Sendable, CustomStringConvertible {
  let plan: any PlacementPlan

  init(_ plan: some PlacementPlan) { self.plan = plan }

  package var shard: ShardKey { plan.shard }
  package var expected: [ShardPlacement] { plan.expected }
  package var placements: [ShardPlacement] { plan.placements }
  package var isFailover: Bool { plan.isFailover }
  package var isForMissingVoter: Bool {
    (plan as? ReplicaRepairPlan)?.reason.cause.isUrgent == true
  }
  package var description: String { plan.description }

  /// Whether the change moves only the leadership, and no replica.
  var isTransfer: Bool { plan is LeadershipTransferPlan }

  var endsMoveForBalance: Bool {
    guard let reason = (plan as? ReplicaRepairPlan)?.reason else { return false }
    if case .stageLearner = reason { return false }
    return switch reason.cause {
    case .unevenLoad, .narrowSpread: true
    case .missingVoter, .downVoter, .drainingVoter, .drainingLearner: false
    }
  }
}

/// A plan of any kind, and its outcome.
package struct ShardChangeOutcome: Sendable {
  package let step: MaintenancePass.Step
  package let change: ShardChange
  package let isApplied: Bool
  /// In words.
  package let status: String

  package init(step: MaintenancePass.Step, change: ShardChange, isApplied: Bool, status: String) {
    self.step = step
    self.change = change
    self.isApplied = isApplied
    self.status = status
  }
}
