import AionHistory
import AionModel
import AionOutput
import ArgumentParser
import ClusterRig
import Foundation
import StoreRig
import Synchronization

/// Injects faults into processes, networks, disks and clocks while clients write and read, and then
/// checks their answers.
@main
struct ChaosTool: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "chaos",
    abstract:
      "Injects faults into a cluster of processes under load, and checks the clients' answers.",
    discussion: """
      Injects one fault after the other, each kind once before any is repeated. Each fault is \
      lifted, and all members must be ready, before the next one begins. With --founders 1 the \
      cluster first grows from one process to --nodes under load; the minutes count from then on. \
      Faults:

      \(FaultKind.allCases.map { "  \($0.rawValue): \($0.explanation)." }.joined(separator: "\n"))

      Changed bytes, power failures and a wrong monotonic clock are not injected.

      Most clients write and read roles. They can reach even a member that is cut off, which must \
      not answer with stale data. Every fourth of them only reads, because a pending write would \
      keep it from reading there.

      Ten more kinds of clients use the public calls on keys, also with --store. Each kind has \
      two workers, which make up to four steps a second with a RemoteControlPlane each. A checker \
      judges each answer, and the state after the last fault is lifted:

        transfers: moves money between four accounts, and reads them in a transaction. The sum \
      must stay the same, and each transfer must apply once.
        queue: pushes after the last key, and pops the first. Each item must come out once, in the \
      order of the pushes.
        jobs: adds jobs, and picks them from an index. Each must come out once, and in the end \
      the index must equal one that is computed afresh.
        additions: adds to one counter, and reads it. Each addition must apply once, and return a \
      sum of its own.
        sequence: draws from a new sequence about every second. No number may come twice.
        cancelled-writes: cancels a put, and reads its key. What the read says must still be true \
      at the end.
        listings: replaces all rows, and lists them in pages, at once, reversed, and in a loop. A \
      listing must show one state, and no stale one.
        observers: replaces all rows beside observe and observeNewest. An observer must see whole \
      states, never go back, survive outages, and reach the last state.
        expiring-keys: puts the same keys with a deadline, with a TTL that needs renewal, and with \
      neither. No key may expire early or come back, and the keys with a short TTL must be gone at \
      the end.
        fenced-writes: writes under a lock, also after it has deleted the lock's key. No write may \
      apply after the next holder has taken the lock, or after the deletion.

      A write with an unknown outcome may have applied or not, and the checkers accept both. \
      cancelled-writes has such writes in every run, and fenced-writes has rejected ones.

      Two things are not checked, because a fault may cause them. observe may skip states when its \
      member has lost the changes. A deadline of less than a second may be missed in either \
      direction after an election: early by the delay of a message, and late in a run that can \
      shift clocks.

      In the report, the line "unknown" counts the operations on roles whose clients gave up, and \
      should be 0. An outage is more than ten heartbeats without an acknowledged write. The line \
      "machine" has the longest fsync and the latest wake-up of a thread beside the cluster. If \
      they take seconds, look at the machine first.

      Exits with 0 when every fault had its expected result, the history of the roles is \
      linearizable, and every checker has passed. Exits with 1 when an answer was wrong, no write \
      of some kind was acknowledged (so its check never ran), or the cluster did not recover; the \
      data and the logs are then kept. The same seed gives the same faults and operations, but not \
      the same timing.
      """)

  @Option(help: "Minutes of faults.")
  var minutes = 1.0

  @Option(help: "Chooses faults and operations (default: random, and printed).")
  var seed: UInt64 = .random(in: 0...UInt64.max)

  @Option(
    help: ArgumentHelp("The faults to inject (default: all).", valueName: "fault,…"),
    transform: FaultKind.list)
  var faults: [FaultKind] = FaultKind.allCases

  @Option(help: "Number of processes.")
  var nodes = 3

  @Option(
    help: "The number of initial members; the others first join under load (default: all).")
  var founders: Int?

  @Option(help: "Clients of roles, each with a session.")
  var clients = 64

  @Option(help: "Milliseconds between heartbeats.")
  var heartbeat = 100

  @Option(
    help: ArgumentHelp(
      "Let each fsync of a member take a random time up to this, as on a busy disk.",
      valueName: "milliseconds"))
  var slowSyncs = 0

  @Option(help: "Write the history of the roles to this file, with one JSON event on each line.")
  var history: String?

  @Flag(help: "Use TLS, with certificates that aionctl makes for this run.")
  var tls = false

  @Flag(help: "Also run the sharded store, with faults in its nodes, and check its rows.")
  var store = false

  @Flag(
    help: """
      Print one JSON object. It has seed, operations, acknowledgedWrites, unknown, complaints, \
      keyClients, faults, outages, longestSyncMilliseconds, latestWakeMilliseconds, and either \
      lost or violation. Each of the keyClients has kind, acknowledged, refused, unknown, reads, \
      complaints by SQLSTATE, and perhaps wrongAnswer. Each of the faults has kind, text, \
      beganAfterSeconds, seconds and longestSilenceMilliseconds. outages has aboveMilliseconds, \
      count, longestMilliseconds and totalMilliseconds. With --store there is also store, with \
      acknowledgedWrites and unknown. If a fault did not have its expected result, the object has \
      only seed and failure.
      """)
  var json = false

  static func main() async {
    StandardStreams.prepare()
    await main(nil)
  }

  func validate() throws {
    guard minutes > 0, minutes <= 10_000 else { throw ValidationError("--minutes: above 0") }
    guard (1...7).contains(nodes) else { throw ValidationError("--nodes: 1 to 7") }
    guard (1...nodes).contains(founders ?? nodes) else {
      throw ValidationError("--founders: 1 to --nodes, which is \(nodes)")
    }
    guard (1...1_024).contains(clients) else { throw ValidationError("--clients: 1 to 1024") }
    guard heartbeat >= 5 else { throw ValidationError("--heartbeat: at least 5") }
    guard (0...10_000).contains(slowSyncs) else {
      throw ValidationError("--slow-syncs: 0 to 10000")
    }
    guard !store || !tls else { throw ValidationError("--store: not with --tls") }
    let lonely = faults.filter { $0.leastNodes > nodes }.map(\.rawValue)
    guard lonely.isEmpty else {
      throw ValidationError(
        "--faults: \(lonely.joined(separator: ", ")): not with --nodes \(nodes)")
    }
  }

  func run() async throws {
    guard let program = ProgramPath.find("aiond") else {
      throw ValidationError("aiond is not built beside this program; use tools/chaos")
    }
    let folder = FileManager.default.temporaryDirectory
      .appendingPathComponent("aion-chaos-\(ProcessInfo.processInfo.processIdentifier)").path
    let hasFailed = Atomic(false)
    do {
      let rig = try makeRig(of: program, in: folder)
      RigInterruption.onExit { rig.close(keepingFiles: hasFailed.load(ordering: .relaxed)) }
      defer { rig.close(keepingFiles: true) }
      say("seed \(seed)")
      if store { return try await injectBesideStore(into: rig) }
      try rig.startAll()
      try conclude(try await inject(into: rig))
    } catch let failure
      where failure is RigFailure || failure is StoreFailure || failure is WrongHistory
    {
      hasFailed.store(true, ordering: .relaxed)
      if !(failure is WrongHistory) {
        StandardOutput.print(
          json ? try ChaosSummary.json(of: failure, seed: seed) : "FAILED\n\(failure)")
      }
      say("the data and the logs are kept in \(folder)")
      say(repetition)
      throw ExitCode.failure
    }
  }

  private func makeRig(of program: String, in folder: String) throws -> ClusterRig {
    var settings = Chaos.settings.merging(store ? StoreCluster.settings : [:]) { $1 }
    settings["AION_HOSTILE_SYNC_MS"] = "\(slowSyncs)"
    return try ClusterRig(
      program: program, folder: folder, founders: founders ?? nodes,
      heartbeat: .milliseconds(heartbeat), settings: settings,
      certificates: tls ? try DevelopmentCertificates(in: "\(folder)/certs") : nil,
      hostility: faults.reduce(into: slowSyncs > 0 ? .system : []) { $0.formUnion($1.hostility) },
      hasAPI: store, timeout: .seconds(60) + .milliseconds(slowSyncs * 200))
  }

  private func inject(into rig: ClusterRig) async throws -> Chaos.Report {
    let chaos = Chaos(
      clients: clients, nodes: nodes, duration: .milliseconds(Int(minutes * 60_000)), seed: seed,
      kinds: faults)
    return try await chaos.run(on: rig) { fault in
      say("\(fault.kind.rawValue): \(fault.text)")
    }
  }

  /// The faults of nodes and those of members know nothing of each other, and overlap.
  private func injectBesideStore(into rig: ClusterRig) async throws {
    let store = try await StoreCluster(rig, folder: rig.folder, nodes: 4, shards: 8, timeToLive: 2)
    defer { store.close() }
    let trial = StoreTrial(store: store)
    let isOver = Atomic(false)
    let members = Task {
      defer { isOver.store(true, ordering: .relaxed) }
      return try await inject(into: rig)
    }
    let rows: StoreTrial.Outcome
    do {
      rows = try await trial.underLoad {
        var random = SplitMix64(seed: seed)
        repeat {
          try await trial.injectOne(alsoInto: nil, using: &random)
        } while !isOver.load(ordering: .relaxed)
        _ = try await members.value
      }
    } catch {
      for line in await store.diagnosis() { say(line) }
      throw error
    }
    try conclude(try await members.value, rows: rows)
  }

  private func conclude(_ report: Chaos.Report, rows: StoreTrial.Outcome? = nil) throws {
    try save(report.trial)
    // Followers campaign after ten heartbeats, so a shorter pause is no outage.
    var summary = ChaosSummary(report, seed: seed, outageAbove: .milliseconds(heartbeat * 10))
    summary.store = rows
    StandardOutput.print(json ? try summary.json() : summary.text)
    if report.trial.violation != nil { throw WrongHistory() }
  }

  /// The summary has already said what is wrong.
  private struct WrongHistory: Error {}

  private var repetition: String {
    let kinds = faults.map(\.rawValue).joined(separator: ",")
    return "repeat with tools/chaos --minutes \(minutes) --seed \(seed) --nodes \(nodes) "
      + (founders.map { "--founders \($0) " } ?? "")
      + "--clients \(clients) --heartbeat \(heartbeat) --faults \(kinds)" + (tls ? " --tls" : "")
      + (store ? " --store" : "") + (slowSyncs > 0 ? " --slow-syncs \(slowSyncs)" : "")
  }

  private func say(_ line: String) { StandardError.print(line) }

  private func save(_ report: Trial.Report) throws {
    guard let history else { return }
    var text: [UInt8] = []
    for event in report.events {
      event.append(to: &text)
      text.append(UInt8(ascii: "\n"))
    }
    try NamedFile.write(text, to: history)
  }
}

extension FaultKind {
  /// Kinds by name, separated by commas.
  fileprivate static func list(_ text: String) throws -> [FaultKind] {
    try text.split(separator: ",").map { name in
      guard let kind = FaultKind(rawValue: String(name)) else {
        let known = allCases.map(\.rawValue).joined(separator: ", ")
        throw ValidationError("--faults: '\(name)' is none of \(known)")
      }
      return kind
    }
  }
}
