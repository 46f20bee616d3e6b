import ClusterRig
import TestSupport
import Testing

@Suite("Each fault of chaos, once", .linux, .processGroup, .serialized, .timeLimit(.minutes(5)))
struct FaultInjectorTests {
  @Test(
    "It comes to what it should, whether it hits the leader or a follower",
    arguments: FaultKind.allCases)
  func inject(kind: FaultKind) async throws {
    let seed: UInt64 = 20_261_126
    let (settings, hostility) = (Chaos.settings, kind.hostility)
    try await ClusterRig.run(founders: 3, settings: settings, hostility: hostility) { rig in
      try await Trial.check(on: rig, seed: seed) { recorder in
        var injector = FaultInjector(at: rig, watching: recorder, seed: seed)
        for role in kind.rolesThatMatter { _ = try await injector.inject(kind, on: role) }
      }
    }
  }
}

extension FaultKind {
  /// Whom it is tried on here.
  fileprivate var rolesThatMatter: [FaultInjector.Role] {
    switch self {
    case .rollingRestart, .growth, .link: [.leader]
    default: FaultInjector.Role.allCases
    }
  }
}
