import AionModel
import AionPlacement

extension StatusPage {
  /// A node with an agent.
  package struct Agent: Codable, Equatable {
    package var node: String
    package var isLive: Bool
    package var timeToLiveMilliseconds: UInt32
    package var registered: UInt64
    /// Known only to the leader: the rest of the node's time to live, and the index up to which the
    /// node has applied changes.
    package var leftMilliseconds: Int64?
    package var applied: UInt64?

    static func all(of nodes: [NodeDescriptor], _ table: LivenessTable?) -> [Agent] {
      let now = ContinuousClock.now
      let agents = nodes.lazy.compactMap { node in
        node.registration.map { registration in
          Agent(
            node: node.id.name, isLive: node.isLive,
            timeToLiveMilliseconds: registration.timeToLive.milliseconds,
            registered: registration.epoch.rawValue,
            leftMilliseconds: table?.timeLeft(of: node.id, at: now)?.wholeMilliseconds,
            applied: table?.applied(of: node.id)?.rawValue)
        }
      }
      return Array(agents.prefix(MetricsPage.sampleLimit))
    }
  }
}
