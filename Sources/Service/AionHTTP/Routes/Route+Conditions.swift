import AionModel
import AionRPC
import NIOHTTP1

private typealias JudgedShard = (entry: ShardProblems, condition: ShardCondition)

/// The leader's answer to a `ShardHealthRequest`.
private struct Survey: Sendable {
  let health: ShardHealth
  let counts: ShardHealth.Conditions
  let shards: [JudgedShard]

  init(_ request: ShardHealthRequest, for call: Call) async throws {
    let page = try await call.askLeader(request)
    guard let counts = page.health.conditions else {
      throw ClusterError.other(
        sqlState: "0A000", message: "the leader's release knows no conditions; finish the upgrade")
    }
    health = page.health
    self.counts = counts
    shards = page.shards.compactMap { entry in entry.condition.map { (entry, $0) } }
  }
}

extension Route {
  static let conditions: [Route] = [
    Route(
      .GET, "/shards/{shard}/condition", "getCondition",
      "Whether a shard takes writes, and else why not.", answer: .condition
    ) { fields in
      var request = ShardHealthRequest()
      request.shard = try fields.need("shard", .shard)
      return { [request] call in
        guard let shard = try await Survey(request, for: call).shards.first else {
          throw Problem.missing("such shard")
        }
        return shard
      }
    },
    Route(
      .GET, "/problems", "listProblems",
      "Count the shards by their condition, and list those with problems.", answer: .survey
    ) { fields in
      let limit =
        try fields.take("limit", .count(0...APILimits.longestPage), "100 by default.") ?? 100
      var request = ShardHealthRequest(listsShards: limit > 0)
      request.worst = limit
      return { [request] in try await Survey(request, for: $0) }
    },
  ]
}

extension Form<JudgedShard> {
  fileprivate static let condition = shape("Condition") {
    Property("shard", .shard) { $0.entry.shard.key }
    Property("condition", .choice(ShardCondition.State.allCases.map(\.rawValue))) {
      $0.condition.state.rawValue
    }
    Property(maybe: "cause", .text, "Such as sealed or noQuorum. Later releases add others.") {
      $0.condition.cause.map { "\($0)" }
    }
    Property(maybe: "seconds", .count, "For how long the present leader has seen it.") {
      $0.condition.seconds
    }
    Property(maybe: "advice", .text, "What to do, for people.") { $0.condition.advice }
    Property("problems", .list(of: .text), "All of them, for people.") { $0.entry.problems }
  }
}

extension Form<Survey> {
  private static let cause = Form<(cause: ShardCondition.Cause, count: Int)>.shape("CauseCount") {
    Property("cause", .text) { "\($0.cause)" }
    Property("shards", .count) { $0.count }
  }

  fileprivate static let survey = shape("Problems") {
    Property(
      maybe: "verdict", .choice(ClusterVerdict.Level.allCases.map(\.rawValue)),
      "About members, nodes and shards."
    ) { $0.health.verdict?.rawValue }
    Property(maybe: "reasons", .list(of: .text), "For the verdict, the worst first.") {
      $0.health.reasons
    }
    Property(
      maybe: "canLose", .choice(LossTolerance.Level.allCases.map(\.rawValue)),
      "All shards keep a quorum without any one of these, and can fail over."
    ) { $0.health.tolerance?.level.rawValue }
    Property(
      maybe: "membersCanLose", .choice(MemberReserve.Level.allCases.map(\.rawValue)),
      "The same for the control plane; unknown if members name no zone."
    ) { $0.health.tolerance?.members?.level.rawValue }
    Property(maybe: "limitedBy", .list(of: .text), "The first 100 shards that prevent more.") {
      $0.health.tolerance?.obstacles
    }
    Property("total", .count) { $0.health.total }
    Property("unavailable", .count) { $0.counts.unavailable }
    Property("degraded", .count) { $0.counts.degraded }
    Property("changing", .count) { $0.counts.changing }
    Property(maybe: "causes", .list(of: cause), "Those that any shard has.") {
      $0.health.causes?.present
    }
    Property(maybe: "canLoseLargestNode", .flag, "None unless nodes report their disks.") {
      $0.health.space?.canLoseLargestNode
    }
    Property("warnings", .list(of: .text)) { $0.health.warnings }
    Property("items", .list(of: .condition), "The worst first.") { $0.shards }
  }
}
