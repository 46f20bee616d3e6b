import AionOutput
import AionRPC
import AionServer
import ArgumentParser
import ClusterRig
import Foundation

struct HoldsBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "holds",
    abstract: "How soon a lock changes hands on three aiond, and whether it outlasts elections.",
    discussion: """
      A hand-over lasts from the end of one body to the start of the next, in another client. A \
      takeover lasts from the SIGKILL of aionctl hold, at a random time between its renewals, to \
      the start of the rival's body. For an election the leader is killed or frozen for one TTL.

      After a SIGKILL, the waiting client counts the TTL and --kill-after from the holder's last \
      renewal.
      """)

  @Option(help: "Rounds; each measures everything once.") var rounds = 5
  @Option(help: "The TTL of the holds, in seconds.") var ttl = 10
  @Option(help: "Where to put the data directories; must be on the disk to measure.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"
  @Flag(help: "Print JSON.") var json = false

  private var owners: Keyspace<HoldOwner> { Keyspace("hold/") }

  func validate() throws {
    guard rounds > 0, ttl > 0 else { throw ValidationError("rounds and ttl: above 0") }
  }

  func run() async throws {
    let rig = try await ClusterRig.readyGroup(
      in: "\(directory)/holds-\(ProcessInfo.processInfo.processIdentifier)")
    defer { rig.close() }
    let (first, second) = (rig.benchmarkClient(1), rig.benchmarkClient(2))
    var samples = [
      "hand-over, ms", "takeover with a TTL of \(ttl) s, ms", "losses, leader killed",
      "losses, leader frozen",
    ].map { Sample(name: $0) }
    for round in 1...rounds {
      StandardError.print("measuring: round \(round)")
      let figures = [
        try await handOver(from: first, to: second).seconds * 1_000,
        try await takeover(by: second, in: rig).seconds * 1_000,
        try await losses(of: first, in: rig, during: rig.kill, until: rig.start),
        try await losses(of: first, in: rig, during: rig.pause, until: rig.resume),
      ]
      for (place, figure) in figures.enumerated() { samples[place].add(figure) }
    }
    StandardOutput.print(
      json
        ? String(decoding: try JSONEncoder().encode(samples), as: UTF8.self)
        : Table(of: samples).text)
  }

  /// The time at which the body of a rival begins, which waits from now on. Its task is detached,
  /// or else it would count as a part of the holder that starts it.
  private func rival(on plane: RemoteControlPlane) -> Task<ContinuousClock.Instant, any Error> {
    Task.detached {
      try await plane.whileHolding("job", in: owners, ttl: .seconds(ttl)) { _ in .now }
    }
  }

  private func handOver(
    from first: RemoteControlPlane, to second: RemoteControlPlane
  ) async throws -> Duration {
    let (next, end) = try await first.whileHolding("job", in: owners, ttl: .seconds(ttl)) { _ in
      let next = rival(on: second)
      try await Task.sleep(for: .seconds(Double.random(in: 1..<2)))
      return (next, ContinuousClock.now)
    }
    return try await next.value - end
  }

  private func takeover(by plane: RemoteControlPlane, in rig: ClusterRig) async throws -> Duration {
    let arguments =
      ["hold", "hold/job", "--ttl", "\(ttl)s"] + rig.clientOptions + ["--", "sleep", "3600"]
    let (holder, _) = try ProgramStart.run(ProgramPath.find("aionctl") ?? "aionctl", arguments) {
      _ in
    }
    while try await plane.get("job", from: owners) == nil {
      guard holder.isRunning else { throw RigFailure.refused("aionctl hold has ended") }
    }
    let next = rival(on: plane)
    try await Task.sleep(for: .seconds(ttl) * Double.random(in: 0.25..<0.5))
    kill(holder.processIdentifier, SIGKILL)
    let killed = ContinuousClock.now
    return try await next.value - killed
  }

  /// 1 if a hold is lost while the leader is away, else 0.
  private func losses(
    of plane: RemoteControlPlane, in rig: ClusterRig,
    during fault: @escaping @Sendable (Int) throws -> Void,
    until repair: (Int) throws -> Void
  ) async throws -> Double {
    try await rig.wait("all members") { $0.values.count(where: \.isReady) == 3 }
    let leader = try await rig.leader()
    var count = 0.0
    do {
      try await plane.whileHolding("job", in: owners, ttl: .seconds(ttl)) { _ in
        try await Task.sleep(for: .seconds(ttl) * Double.random(in: 0..<0.25))
        try fault(leader)
        try await Task.sleep(for: .seconds(ttl))
      }
    } catch Refusals.holdLost {
      count = 1
    }
    try repair(leader)
    return count
  }
}
