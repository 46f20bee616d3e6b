import AionServer

/// Faults of the network.
extension FaultInjector {
  mutating func cutOff(_ victim: Victim, _ ways: LinkWays) async throws(RigFailure) -> String {
    let number = victim.number
    try rig.isolate(number, ways)
    try await resumeWrites(without: victim)
    if victim.role == .leader, rig.numbers.count > 1 {
      try await rig.wait("n\(number) does not lead any more") { $0[number]?.role != "leader" }
    }
    await linger()
    // Without a majority there is no leader to depose.
    if victim.role == .follower, rig.numbers.count > 2 {
      try await expectNoCampaign(of: number, ways)
    }
    try rig.heal()
    try await settle()
    return switch ways {
    case .both: "cut off \(victim)"
    case .outgoing: "let \(victim) send to no member"
    case .incoming: "let \(victim) receive from no member"
    }
  }

  mutating func breakLink(of victim: Victim) async throws(RigFailure) -> String {
    let others = rig.running.filter { $0 != victim.number }
    guard let other = others.randomElement(using: &generator) else { return "broke no link" }
    let rule = Bool.random(using: &generator) ? LinkRule.hold : .reset
    try rig.set(rule, from: .node(victim.number), to: .node(other))
    try rig.set(rule, from: .node(other), to: .node(victim.number))
    if rig.numbers.count > 2 { try await recorder.wait(forWrites: 20) }
    await linger()
    try rig.heal()
    return "broke the link between \(victim) and n\(other) by \(rule)"
  }

  /// The leader and its term.
  struct Leadership: Equatable {
    var leader: Int
    var term: UInt64
  }

  func leadership() async throws(RigFailure) -> Leadership {
    let leader = try await rig.leader()
    return Leadership(leader: leader, term: try await rig.answeredStatus(of: leader).term)
  }

  /// Checks that a follower that is cut off has kept its term: with a higher one it would depose
  /// the leader as soon as it is back. The leader's term may rise meanwhile, if the machine is too
  /// busy for its heartbeats.
  private func expectNoCampaign(of number: Int, _ ways: LinkWays) async throws(RigFailure) {
    if ways != .outgoing {
      try await rig.wait("n\(number) misses the leader") { pages in
        pages[number].map { $0.leader == nil } ?? false
      }
    }
    let term = try await rig.answeredStatus(of: number).term
    try await rig.wait("a leader in term \(term) or later, where n\(number) is") { pages in
      pages.contains { $0.key != number && $0.value.role == "leader" && $0.value.term >= term }
    }
  }
}
