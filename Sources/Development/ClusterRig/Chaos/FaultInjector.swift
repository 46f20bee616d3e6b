import AionModel
import AionServer

/// Injects faults into a group, one after the other, and checks the expected result of each.
///
/// Each call ends with the fault lifted and all members ready, or throws.
package struct FaultInjector {
  /// The role of the member that a fault hits.
  package enum Role: String, CaseIterable, Sendable {
    case leader, follower
  }

  struct Victim: CustomStringConvertible {
    var number: Int
    var role: Role

    var description: String { "\(role.rawValue) n\(number)" }
  }

  let rig: ClusterRig
  let recorder: Recorder
  var generator: SplitMix64

  package init(at rig: ClusterRig, watching recorder: Recorder, seed: UInt64) {
    self.rig = rig
    self.recorder = recorder
    generator = SplitMix64(seed: seed)
  }

  /// - Parameter role: The role of the victim, where it matters; nil: drawn at random.
  /// - Returns: A description, for people.
  package mutating func inject(
    _ kind: FaultKind, on role: Role? = nil
  ) async throws(RigFailure) -> String {
    let victim = try await victim(role)
    let done = try await inject(kind, on: victim)
    try await settle()
    return done
  }

  private mutating func inject(
    _ kind: FaultKind, on victim: Victim
  ) async throws(RigFailure) -> String {
    switch kind {
    case .kill: try await kill(victim)
    case .stop: try await stop(victim)
    case .hang: try await hang(victim)
    case .rollingRestart: try await restartAll()
    case .growth: try await growAndShrink()
    case .replace: try await replace(victim)
    case .wipe: try await wipe(victim)
    case .snapshot: try await needSnapshot(victim)
    case .partition: try await cutOff(victim, .both)
    case .oneWay: try await cutOff(victim, Bool.random(using: &generator) ? .outgoing : .incoming)
    case .link: try await breakLink(of: victim)
    case .fullDisk: try await fillDisk(of: victim)
    case .stalledDisk: try await stallDisk(of: victim)
    case .failingSync: try await failSyncs(of: victim)
    case .clock: try await shiftClock(of: victim)
    }
  }

  private mutating func victim(_ wanted: Role?) async throws(RigFailure) -> Victim {
    let leader = try await rig.leader()
    let role = wanted ?? (Bool.random(using: &generator) ? .leader : .follower)
    let follower = rig.running.filter { $0 != leader }.randomElement(using: &generator)
    guard role == .follower, let follower else { return Victim(number: leader, role: .leader) }
    return Victim(number: follower, role: .follower)
  }

  // MARK: What has to come of it

  /// Waits until writes resume without the victim: if it led, another member must lead.
  func resumeWrites(without victim: Victim) async throws(RigFailure) {
    if victim.role == .leader, rig.numbers.count > 2 {
      _ = try await rig.leader(otherThan: victim.number)
    }
    // A group of two takes no writes without one of them.
    if rig.numbers.count > 2 { try await recorder.wait(forWrites: 20) }
  }

  /// Waits until all members are ready and follow one leader.
  func settle() async throws(RigFailure) {
    let count = rig.numbers.count
    try await rig.wait("all \(count) are ready and follow one leader") { pages in
      pages.count == count && pages.values.allSatisfy(\.isReady)
        && Set(pages.values.map(\.leader)).count == 1
    }
    try await recorder.wait(forWrites: 20)
  }

  func wait(forVoters count: Int) async throws(RigFailure) {
    try await rig.wait("\(count) voters") { pages in
      pages.values.count { page in page.isReady && page.members.count { $0.isVoter } == count }
        >= count
    }
  }

  /// Lets the fault last a while.
  mutating func linger() async {
    let milliseconds = Int.random(in: 200...1_200, using: &generator)
    try? await Task.sleep(for: .milliseconds(milliseconds))
  }

  func expect(_ isSo: Bool, _ complaint: @autoclosure () -> String) throws(RigFailure) {
    if !isSo { throw .unexpected(complaint()) }
  }
}
