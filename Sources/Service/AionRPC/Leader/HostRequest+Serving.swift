package import AionLeadership
package import AionModel
package import AionWire

extension HostRequest: LeaderRequest {
  package var neededRole: ClientRole { .writer }
  package var nodes: [NodeID] { [node] }
  package var mayBeRepeated: Bool { true }
  package var isShort: Bool { !waits }
  package var isUrgent: Bool { true }

  package func answer(
    by leader: some LeaderService, for client: ClientIdentity
  ) async throws(ClusterError) -> HostAnswer {
    try await leader.answer(host: self)
  }

  package static func pages(of answer: HostAnswer) -> [[UInt8]] { answer.pages }

  package static func read(page bytes: [UInt8], into answer: inout HostAnswer?) throws(WireError) {
    answer =
      answer ?? HostAnswer(HeartbeatAnswer(.heldDown, catalogVersion: .zero, placementEpoch: .zero))
    try answer?.read(page: bytes)
  }

  package static func end(of answer: HostAnswer) -> OperationAnswer? {
    .heartbeat(answer.heartbeat)
  }

  package static func complete(_ answer: HostAnswer?, with end: OperationAnswer) -> HostAnswer? {
    guard case .heartbeat(let heartbeat) = end else { return nil }
    var whole = answer ?? HostAnswer(heartbeat)
    whole.heartbeat = heartbeat
    return whole
  }
}
