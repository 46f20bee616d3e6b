package import AionCatalog
package import AionLeadership
package import AionModel

extension Supervisor {
  package enum Input: Sendable {
    /// The time of `Output.wake` has come. An early tick does no harm.
    case tick
    /// Nothing but the state that comes with every input.
    case newState
    /// Brings `watch` up to date, for a reader or a maintenance pass.
    case look
    /// The caller must have confirmed its leadership after the request arrived. Then no later
    /// leader has begun to count the time of leases before the request was sent.
    case request(RequestID, Request, Arrival)
    /// The request still waits for that confirmation. It gets no lease yet, but its node is not
    /// silent: a slow control plane must not have it marked down.
    case unconfirmed(Request)
    /// The client waits no longer. The request gets no answer.
    case cancel(RequestID)
    /// If the proposal was applied, the state includes it.
    case outcome(ProposalID, BatchOutcome)
    case finished(RequestID, Job.Finding)
    /// The outcomes of the plans of one log entry of a maintenance pass.
    case planned([ShardChangeOutcome], by: MaintenancePass)
    /// A pass has run all its steps.
    case passEnded(MaintenancePass)
    /// The passes that `Output.wantsPasses` has asked for are over.
    case passesEnded(MaintenanceRound? = nil, failure: ClusterError?)
    /// An earlier supervisor has staged these learners.
    case staged(Set<ReplicaCatchupKey>)
    /// An operator says that the replicas of a database on these nodes are caught up.
    case vouch([NodeID], in: DatabaseID)
  }

  /// The work that the caller must do, in any order.
  package struct Output: Sendable {
    package var proposals: [(id: ProposalID, batch: CommandBatch)] = []
    package var answers: [(id: RequestID, answer: Result<Answer, ClusterError>)] = []
    package var events: [Event] = []
    package var jobs: [Job] = []
    /// Whether to run a `MaintenanceRound`.
    package var wantsPasses = false
    /// When the next tick is due. That may be now.
    package var wake: Instant
  }

  package enum Request: Sendable {
    case heartbeat(Heartbeat)
    case host(HostRequest)
    /// Reserves a stop, and waits for the leaders to leave the nodes.
    case stop([NodeID], for: TimeToLive, by: ChangeOrigin?)
    /// Seals a shard, so that this node leads it next if it is far enough.
    case failOver(ShardKey, to: NodeID, by: ChangeOrigin?)
    case surveyRestore
    /// `force`: although nodes are missing, or copies would be dropped.
    case confirmRestore(force: Bool, by: ChangeOrigin?)
    /// Lists the orphans of a table, or of all.
    case orphans(of: TableKey?, purge: Bool, by: ChangeOrigin?)
    /// Changes nothing.
    case review([Command])
    /// Asks whether a client's batch may enter the log.
    case vet(CommandBatch)
  }

  package enum Answer: Sendable {
    case heartbeat(HeartbeatAnswer)
    case host(AnswerDraft)
    case stopReserved
    case sealed
    case vetted
    case restore(RestoreComparison)
    case orphans([Orphan])
    case review(Review)
  }

  /// The time and the catalog when a request arrived. It is a class, because it is passed on often.
  package final class Arrival: Sendable {
    package let time: Instant
    let state: ClusterSnapshot

    package init(at time: Instant, in state: ClusterSnapshot) {
      self.time = time
      self.state = state
    }
  }

  /// For logs and metrics.
  package enum Event: Sendable {
    case registered(NodeID, endpoint: String)
    case departed(NodeID)
    case expired(NodeID)
    /// A node that was marked live has got its last registration back, and can expire again.
    case watchedAgain(NodeID)
    /// A heartbeat of a node that is marked down, superseded or removed.
    case hopelessHeartbeat
    /// The host of this node has shown that the catalog went back in time.
    case wentBack(NodeID)
    /// A host was refused, because its disk is an old copy.
    case oldDisk(NodeID)
    /// All events of one kind that one input has shown; at least one.
    case shards(ShardEvent.Kind, [ShardEvent])
    /// A proposal for which no client waits has failed.
    case failed(CommandBatch, ClusterError)
  }

  /// Work on many shards, with a copy of what it needs, so that no heartbeat waits for it.
  package struct Job: Sendable {
    package enum Finding: Sendable {
      /// `beside`: the stops that were reserved at that moment.
      case obstacles([StopObstacle], beside: [NodeID])
      /// `recorded`: the other shards that the nodes lead, which no stop moves.
      case leadersLeft(Int, recorded: Int)
      case survey(RestoreSurvey)
      case review(Review)
      case census(Census)
      case formerLeaders(FormerLeaders)
    }

    let request: RequestID
    let work: @Sendable () -> Finding

    /// - Returns: The input for the supervisor.
    package func run() -> Input { .finished(request, work()) }
  }

  /// The caller chooses a new one, above zero, for each request.
  package struct RequestID: Identity {
    package var rawValue: UInt64
    package init(rawValue: UInt64) { self.rawValue = rawValue }
  }

  package struct ProposalID: Identity {
    package var rawValue: UInt64
    package init(rawValue: UInt64) { self.rawValue = rawValue }
  }
}
