import AionCatalog
import AionModel

/// The part of a plan that evens the load of two nodes: it moves a replica or a leader from one to
/// the other.
struct LoadMove {
  enum Kind { case replicas, leaders, bytes }

  let kind: Kind
  let from: NodeID
  let to: NodeID
  /// The difference between `from` and `to` below which the plan would make the load less even.
  let difference: Int
}

/// Checks whether plans for even load still even it. If another maintainer has evened the load
/// meanwhile, a move would have to be undone later.
struct LoadCheck {
  private let snapshot: ClusterSnapshot
  /// The changes in load by the plans that were admitted so far.
  private var changes: [NodeID: ReplicaCounts] = [:]

  init(_ snapshot: ClusterSnapshot) { self.snapshot = snapshot }

  func admits(_ plan: some PlacementPlan) -> Bool {
    guard let loadMove = plan.loadMove else { return true }
    let (from, to) = (counts(on: loadMove.from), counts(on: loadMove.to))
    let difference =
      switch loadMove.kind {
      case .replicas: from.total - to.total
      case .leaders: from.leaders - to.leaders
      // The catalog has no sizes, so it cannot show that such a plan is outdated.
      case .bytes: Int.max
      }
    return difference >= loadMove.difference
  }

  mutating func count(_ plan: some PlacementPlan) {
    for placement in plan.expected {
      changes[placement.node, default: ReplicaCounts()].count(placement.role, by: -1)
    }
    for placement in plan.placements {
      changes[placement.node, default: ReplicaCounts()].count(placement.role, by: 1)
    }
  }

  private func counts(on node: NodeID) -> ReplicaCounts {
    snapshot.replicaCounts(on: node) + (changes[node] ?? ReplicaCounts())
  }
}

extension ReplicaRepairPlan {
  var loadMove: LoadMove? {
    let kind = spaceCause == nil ? LoadMove.Kind.replicas : .bytes
    return switch reason {
    case .stageLearner(let choice, .unevenLoad(let node, _), _),
      .replaceVoter(by: let choice, .unevenLoad(let node, _)):
      LoadMove(kind: kind, from: node, to: choice.node, difference: 2)
    case .promoteLearnerInPlace(let learner, .unevenLoad(let node, _)):
      // The learner already counts as load on its node.
      LoadMove(kind: kind, from: node, to: learner, difference: 1)
    default: nil
    }
  }
}

extension LeadershipTransferPlan {
  var loadMove: LoadMove? {
    guard case .unevenLoad = reason else { return nil }
    return LoadMove(kind: .leaders, from: from, to: to, difference: 2)
  }
}
