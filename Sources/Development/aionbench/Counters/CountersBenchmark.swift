import AionCluster
import AionOutput
import AionRPC
import ArgumentParser
import ClusterRig
import Foundation

struct CountersBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "counters",
    abstract: "Counters, new ids, keys that expire and scopes, each beside its goal.",
    discussion: """
      The sides of a comparison take turns in each round, and every result is checked. SQLite has \
      WAL and synchronous=FULL. etcd is left out unless PATH has etcd and etcdctl. A goal of "at \
      least" is judged by the median, and one of "under" by the highest round. A missed goal does \
      not change the exit status. The default run takes about two minutes.

      Each ratio is the median of the rounds' ratios. Afterwards each counter must equal its \
      acknowledged additions, and each id must have made one key. SQLite runs SET n = n + 1 as a \
      prepared statement on one connection. A client of etcd repeats a Txn that compares the key's \
      revision, and a Txn that fails returns the new value. The transactions without an id number \
      their keys in the process.

      The mass expiry, the keys of withKey and the locks are measured once. The last two have idle \
      bodies, and their figure is the CPU time of the whole process over one TTL.
      """)

  enum Part: String, CaseIterable, ExpressibleByArgument {
    case additions, group, ids, expiry, lateness, scopes, gets
  }

  @Option(help: "Measure these only; repeat the option for each.") var only: [Part] = []
  @Option(help: "Rounds; each measures every side once.") var rounds = 5
  @Option(help: "Seconds of one measurement of a rate.") var seconds = 1
  @Option(help: "The tasks that write to an embedded store.") var tasks = 64
  @Option(help: "The clients of a group, each with its own connection.") var clients = 32
  @Option(help: "The keys that expire in the same second.") var keys = 1_000_000
  @Option(help: "The number of scopes, and of holds.") var scopes = 1_000
  @Option(help: "Their TTL, in seconds; they are measured for that long.") var ttl = 10
  @Option(help: "The keys of one get.") var gets = 4_000
  @Option(help: "Where to make a folder, counters, for the data directories; removed at the end.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"
  @Flag(help: "Print JSON.") var json = false

  func validate() throws {
    guard [rounds, seconds, tasks, clients, keys, scopes, ttl, gets].allSatisfy({ $0 > 0 }) else {
      throw ValidationError("rounds, seconds, tasks, clients, keys, scopes, ttl and gets: above 0")
    }
    guard gets <= Limits.commandsPerBatch else {
      throw ValidationError("gets: at most \(Limits.commandsPerBatch)")
    }
  }

  func run() async throws {
    let work = try WorkFolder(at: directory + "/counters", of: "aionbench")
    defer { work.remove() }
    var report = GoalReport()
    for part in Part.allCases where only.isEmpty || only.contains(part) {
      StandardError.print("measuring: \(part)")
      let folder = "\(work.path)/\(part)"
      try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
      switch part {
      case .additions: try await embeddedAdditions(in: folder, into: &report)
      case .group: try await groupAdditions(in: folder, into: &report)
      case .ids: try await newIDs(in: folder, into: &report)
      case .expiry: try await massExpiry(in: folder, into: &report)
      case .lateness: try await loneExpiry(in: folder, into: &report)
      case .scopes: try await renewals(in: folder, into: &report)
      case .gets: try await manyGets(in: folder, into: &report)
      }
    }
    StandardOutput.print(json ? try report.jsonText() : report.text)
  }

  /// Leaves no client behind, because its attempts to reconnect would count as the scopes' work.
  private func withGroup(
    in folder: String, _ body: ([RemoteControlPlane]) async throws -> Void
  ) async throws {
    let rig = try await ClusterRig.readyGroup(in: folder + "/aiond")
    defer { rig.close() }
    let planes = (0..<clients).map { rig.benchmarkClient($0) }
    try await body(planes)
    for plane in planes { await plane.close() }
  }
}

// MARK: - Counting

extension CountersBenchmark {
  /// A store, with a counter for each task.
  private typealias Side = (name: String, counters: [any Counter])

  private func embeddedAdditions(in folder: String, into report: inout GoalReport) async throws {
    try await withDurableControlPlane(at: folder + "/aion") { plane in
      let sqlite = try SQLiteCounter(at: folder + "/sqlite")
      let sides: [Side] = [
        ("embedded", Array(repeating: PlaneCounter(plane: plane), count: tasks)),
        ("SQLite", Array(repeating: sqlite, count: tasks)),
      ]
      try await compare(sides, counting: "additions", goal: .atLeast(1_000), into: &report)
    }
  }

  private func groupAdditions(in folder: String, into report: inout GoalReport) async throws {
    try await withGroup(in: folder) { planes in
      var sides: [Side] = [("three aiond", planes.map { PlaneCounter(plane: $0) })]
      let etcd =
        EtcdService.isInstalled
        ? try EtcdService(in: folder + "/etcd", record: BenchmarkRecord(), tls: nil) : nil
      defer { etcd?.close() }
      if let port = try etcd?.membersFromLeader()[0].port {
        let counters = try planes.map { _ in try EtcdCounter(port: port) }
        try await counters[0].create()
        sides.append(("three etcd", counters))
      } else {
        report.remarks.append("etcd is left out, because PATH lacks etcd or etcdctl.")
      }
      try await compare(sides, counting: "additions", goal: .atLeast(1_000), into: &report)
    }
  }

  private func newIDs(in folder: String, into report: inout GoalReport) async throws {
    try await withDurableControlPlane(at: folder + "/aion") { plane in
      try await creations(by: Array(repeating: plane, count: tasks), "embedded", into: &report)
    }
    try await withGroup(in: folder) { try await creations(by: $0, "three aiond", into: &report) }
  }

  private func creations(
    by planes: [some CommandProposer], _ name: String, into report: inout GoalReport
  ) async throws {
    try await planes[0].setMetadataRoom(Limits.largestMetadataRoom)
    let ids = LocalIDs()
    let sides: [Side] = [
      ("\(name) with an id and a counter", planes.map { CountedCreator(plane: $0) }),
      ("\(name) without both", planes.map { PlainCreator(plane: $0, ids: ids) }),
    ]
    try await compare(sides, counting: "new keys", goal: .atLeast(80), into: &report)
  }

  /// - Parameter goal: For the first side, in percent of the second if there is one.
  private func compare(
    _ sides: [Side], counting unit: String, goal: Goal, into report: inout GoalReport
  ) async throws {
    var made: [Int] = []
    // Connections and sessions are made before the measurement begins.
    for side in sides { made.append(try await increments(of: side.counters, until: .now)) }
    let names = sides.map { "\($0.name), \($0.counters.count) at a time: \(unit) a second" }
    let samples = try await Sample.inTurns(names, rounds: rounds) { place, _ in
      let start = ContinuousClock.now
      let count = try await increments(of: sides[place].counters, until: start + .seconds(seconds))
      made[place] += count
      return Double(count) / (ContinuousClock.now - start).seconds
    }
    for (side, count) in zip(sides, made) {
      let value = try await side.counters[0].value()
      guard value == count else {
        throw BenchmarkFailure("\(side.name) has acknowledged \(count) \(unit), and has \(value)")
      }
    }
    report.add(samples)
    guard samples.count > 1 else { return }
    report.add(
      samples[0].percent(of: samples[1], called: "  the first, in percent of the second"),
      goal: goal)
  }

  /// Each counter is incremented at least once.
  private func increments(
    of counters: [any Counter], until end: ContinuousClock.Instant
  ) async throws -> Int {
    try await sum(over: counters.indices) { task in
      var count = 0
      repeat {
        try await counters[task].increment()
        count += 1
      } while .now < end
      return count
    }
  }
}

// MARK: - Expiring

extension CountersBenchmark {
  private func massExpiry(in folder: String, into report: inout GoalReport) async throws {
    let figures = try await MassExpiry(keys: keys, folder: folder).measure()
    report.add(
      "\(grouped(Double(keys))) keys that expire in one second: all are gone after, ms",
      figures.untilGone.seconds * 1_000, goal: .under(10_000))
    report.add(
      "  the longest write while they are loaded and wait, ms",
      figures.longestWriteBefore.seconds * 1_000, goal: .under(100))
    report.add(
      "  the longest write while they expire, ms", figures.longestWriteDuring.seconds * 1_000,
      goal: .under(100))
  }

  private func loneExpiry(in folder: String, into report: inout GoalReport) async throws {
    try await withDurableControlPlane(at: folder + "/aion") { plane in
      report.add(try await lateness(on: plane, "embedded"), goal: .under(500))
    }
    try await withGroup(in: folder) { planes in
      report.add(try await lateness(on: planes[0], "three aiond"), goal: .under(500))
    }
  }

  /// The TTL is counted from before the put, so the figures include a write and a read.
  private func lateness(on plane: some CommandProposer, _ name: String) async throws -> Sample {
    let logins = Keyspace<Int>("login/")
    let timeout = Duration.seconds(60)
    var sample = Sample(name: "\(name): a key that expires alone is late by, ms")
    try await plane.put(0, at: "first", in: logins)
    for round in 0..<rounds {
      // Each round begins just after a sweep, so one TTL would always meet the next at one phase.
      let ttl = Duration.milliseconds(200) + .milliseconds(100) * round / rounds
      let due = ContinuousClock.now + ttl
      try await plane.put(round, at: round, in: logins, ttl: ttl)
      while try await plane.get(round, from: logins) != nil {
        guard .now < due + timeout else { throw BenchmarkFailure("\(name): a key does not expire") }
        try await Task.sleep(for: .milliseconds(2))
      }
      let delay = ContinuousClock.now - due
      guard delay >= .zero else { throw BenchmarkFailure("\(name): a key has gone early") }
      sample.add(delay.seconds * 1_000)
    }
    return sample
  }

  private func renewals(in folder: String, into report: inout GoalReport) async throws {
    for kind in RenewalLoad.Kind.allCases {
      let percent = try await withDurableControlPlane(at: "\(folder)/\(kind)") { plane in
        try await RenewalLoad(plane: plane, kind: kind, count: scopes, ttl: .seconds(ttl))
          .percentOfCore()
      }
      report.add(
        "\(grouped(Double(scopes))) \(kind) with a TTL of \(ttl) s: percent of a core", percent,
        goal: kind == .scopes ? .under(5) : nil)
    }
  }
}

// MARK: - Reading

extension CountersBenchmark {
  private func manyGets(in folder: String, into report: inout GoalReport) async throws {
    try await withGroup(in: folder) { planes in
      let plane = planes[0]
      try await JobQueue(on: plane, length: gets).fill()
      let jobs = JobQueue.jobs.keyed(by: Int.self)
      let numbers = Array(0..<gets)
      let names = ["at once", "one by one"].map {
        "three aiond: a get of \(grouped(Double(gets))) keys \($0), ms"
      }
      let samples = try await Sample.inTurns(names, rounds: rounds) { side, _ in
        var values: [String?] = []
        let start = ContinuousClock.now
        if side == 0 {
          values = try await plane.get(numbers, from: jobs)
        } else {
          for number in numbers { values.append(try await plane.get(number, from: jobs)) }
        }
        let time = ContinuousClock.now - start
        guard values == numbers.map({ _ in JobQueue.value }) else {
          throw BenchmarkFailure("\(names[side]): a value is missing or wrong")
        }
        return time.seconds * 1_000
      }
      report.add(
        samples + [
          samples[0].percent(of: samples[1], called: "  the first, in percent of the second")
        ])
    }
  }
}
