// aion.v1.PolicyRequest and PolicyReport (Docs/schema/aion/v1/operation.proto)

package import AionModel
import AionPlane
package import AionWire

/// Asks the leader how its nodes and shards stand to policies.
package struct PolicyRequest: Hashable, LeaderRequest {
  /// A policy to check without storing it; nil: the settings, and then each stored policy.
  package var candidate: PlacementPolicy?

  package init(candidate: PlacementPolicy?) { self.candidate = candidate }

  package var neededRole: ClientRole { .reader }
  package var mayBeRepeated: Bool { true }

  package func answer(
    by leader: some LeaderService, for client: ClientIdentity
  ) async throws(ClusterError) -> [PolicyReport] {
    try await leader.policyReports(self)
  }

  package static func pages(of answer: [PolicyReport]) -> [[UInt8]] { answer.map { $0.encoded() } }

  package static func read(
    page bytes: [UInt8], into answer: inout [PolicyReport]?
  ) throws(WireError) {
    let report = try PolicyReport(decoding: bytes)
    // The settings come first.
    if answer == nil || report.policy.name.isEmpty { answer = [] }
    answer?.append(report)
  }

  package static var number: UInt32 { 12 }

  package func encode(into writer: inout WireWriter) {
    writer.message(Self.number) { fields in
      if let candidate { fields.message(1) { candidate.encode(into: &$0) } }
    }
  }

  /// - Throws: `missingField` for any other request.
  package init(from reader: inout WireReader) throws(WireError) {
    guard let fields = try MessageFields(reader).message(Self.number) else {
      throw reader.missing(Self.number)
    }
    let policies: [PlacementPolicy] = try fields.records(1)
    candidate = policies.last
  }
}

/// One policy: an item before the answer.
package struct PolicyReport: Hashable, Sendable, WireMessage {
  /// Without a name, it stands for the leader's settings.
  package var policy: PlacementPolicy
  /// What the live nodes lack for it, in words.
  package var missing: [String]
  /// The names of the first objects to which it is attached.
  package var targets: [String] = []
  package var shards = 0
  package var complying = 0
  /// What the other shards wait for, in words.
  package var waiting: [String] = []

  /// - Parameter settings: Only their attributes of nodes count.
  package init(
    _ policy: PlacementPolicy, in state: ClusterSnapshot,
    settings: ReplicaPlacementPolicy = ReplicaPlacementPolicy()
  ) {
    self.policy = policy
    missing = settings.overridden(by: policy, in: state).shortfalls(on: state.nodes())
  }

  package func encode(into writer: inout WireWriter) {
    writer.message(1) { policy.encode(into: &$0) }
    for text in missing { writer.string(2, text) }
    for text in targets { writer.string(3, text) }
    writer.varint(4, UInt64(clamping: shards))
    writer.varint(5, UInt64(clamping: complying))
    for text in waiting { writer.string(6, text) }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    let fields = MessageFields(reader)
    let policies: [PlacementPolicy] = try fields.records(1)
    guard let last = policies.last else { throw reader.missing(1) }
    policy = last
    missing = try fields.texts(2)
    targets = try fields.texts(3)
    shards = try fields.count(4)
    complying = try fields.count(5)
    waiting = try fields.texts(6)
  }
}

extension RemoteControlPlane {
  package func shortfalls(of policy: PlacementPolicy) async throws(ClusterError) -> [String] {
    guard let report = try await askLeader(PolicyRequest(candidate: policy)).last else {
      throw .unreadable
    }
    return report.missing
  }
}
