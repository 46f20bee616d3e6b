import AionModel
import AionOutput
import AionPlane
import AionRPC
import ArgumentParser

struct Status: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Show the state of each member of the group.",
    discussion: """
      MEMBER is the member's number. LAG is the number of committed entries that the member has \
      not applied yet. DISK is the size of its data directory, and FREE the space that is left for \
      it, in bytes with -o json. PROBLEM says that the member cannot be reached, was removed, is \
      recovering, lags without progress, has slow disks or links, or belongs to another cluster \
      than the others; or that there is no leader, and which members are missing.

      A node of the database that is being drained has a line of its own, with the ROLE draining, \
      if replicas cannot move away from it, or if nothing moves them automatically; the latter is \
      no problem for --check. PROBLEM says why, and what to do. A node that has voters although \
      it lacks a required attribute has a line with the ROLE unfit, which is no problem for \
      --check either.

      Below the table stand the verdict, and what you can lose: any one zone, any one node, or \
      nothing. Then come the numbers of shards with problems, which aionctl shards list \
      --problems lists, and warnings: that too many nodes are silent to be replaced, that a \
      learner makes no progress, that members differ in their settings of placement, that a \
      certificate expires soon, or that a reload or a scheduled backup has failed. The last line \
      has the time of the last backup, if there was one.

      -o json lists only servers. The leader's object has the numbers as "shards". The "warnings" \
      of each object have everything that is no problem of that server itself, and "verdict" is \
      about the whole cluster.

      Exit codes with --check: 0 no problem; 2 no server was reached; 3 the group takes writes, \
      and PROBLEM says what is wrong, a granted shard has been unavailable for 15 s, or the \
      catalog is unconfirmed or behind its hosts; 4 the group takes no writes. Without --check: 0 \
      if any server was reached.
      """)

  @Flag(help: "Report problems by the exit code.") var check = false
  @Flag(help: "With --check, also exit with 3 as soon as any shard is unavailable.")
  var shards = false
  @Flag(help: "As --check, and exit with 3 unless the verdict is that all is well.")
  var strict = false
  @OptionGroup var connection: Connection

  func run() async throws {
    var failure: ClusterError?
    let report = try await connection.run { plane in
      var report = try await Self.report(on: plane)
      guard report.verdict != .down, shards || strict || report.leaderAddress != nil else {
        return report
      }
      let leader = plane.isRelayed ? nil : report.leaderAddress
      do throws(ClusterError) {
        report.shards = try await plane.askLeader(ShardHealthRequest(), at: leader).health
      } catch {
        failure = error
      }
      return report
    }
    show(report)
    // Earlier releases do not count shards.
    if let failure, shards || failure.sqlState != "0A000" {
      Message.print("aionctl: the state of the shards is not known: \(failure)")
    }
    guard check || strict else { return }
    // The role keys sees only the members, and must not take the rest for healthy.
    if report.verdict == .well, failure?.isForbidden == true { throw ExitCode(1) }
    if report.verdict != .well { throw ExitCode(report.verdict.rawValue) }
    if strict && report.overall != .well || report.shards?.grantsNothing == true {
      throw ExitCode(GroupReport.Verdict.impaired.rawValue)
    }
    if shards
      ? report.shards?.hasUnavailableShards != false : report.shards?.hasLastingOutage == true
    {
      throw ExitCode(GroupReport.Verdict.impaired.rawValue)
    }
  }

  private func show(_ report: GroupReport) {
    var sheet = sheet(of: report)
    let others = others(in: report)
    let warnings = report.shards?.warnings ?? []
    guard connection.printing.format == .table else {
      // Programs rely on it that each object is a server with an address.
      let common = others.map { "\($0.name): \($0.problem)" } + warnings
      sheet.add(
        column: "shards",
        report.servers.map { report.isBest($0) ? report.shards?.cell ?? .none : .none })
      sheet.add(
        column: "warnings",
        report.servers.map { server in
          .list(
            (server.status?.warnings ?? []) + (report.isBest(server) ? common : []))
        })
      sheet.add(column: "verdict", report.servers.map { _ in Sheet.Cell(report.overall?.rawValue) })
      sheet.add(
        column: "lastBackup", report.servers.map { Sheet.Cell($0.status?.lastBackup?.description) })
      sheet.add(
        column: "leftOverBackups", report.servers.map { Sheet.Cell($0.status?.leftOverBackups) })
      sheet.add(
        column: "historyStart",
        report.servers.map { Sheet.Cell($0.status?.historyStart?.description) })
      return connection.printing.print(sheet)
    }
    for other in others {
      sheet.add(
        .none, other.replica, .text(other.name), other.role, .none, .none, .none, .none, .none,
        .none,
        .none, .none, .none, .text(other.problem))
    }
    let notes = notes(on: report, hasOtherRows: !others.isEmpty)
    StandardOutput.print(
      ([sheet.table] + (notes.isEmpty ? [] : [""] + notes)).joined(separator: "\n"))
  }

  /// The lines below the table. Scripts may read them by their places, so a pipe keeps its order.
  private func notes(on report: GroupReport, hasOtherRows: Bool) -> [String] {
    let statuses = report.servers.compactMap(\.status)
    let counts = report.shards.flatMap { $0.total > 0 || shards ? [$0.summary] : nil } ?? []
    let figures = counts + (report.shards?.space.map { [$0.summary] } ?? [])
    let own = statuses.flatMap { status in status.warnings.map { "\(status.replica.name): \($0)" } }
    let outage = [report.outage, report.shards?.outage].compactMap(\.self)
    let warnings = report.shards?.warnings ?? []
    // The leader may see what this client does not, such as a member that only it cannot reach.
    let isExplained = report.verdict != .well || !(outage + warnings + own).isEmpty || hasOtherRows
    let problems = isExplained ? outage + warnings + own : report.shards?.reasons ?? []
    let headline = report.overall.map { [$0.headline] } ?? []
    let tolerance = report.shards?.tolerance.map { [$0.summary] } ?? []
    let lines: [String]
    if StandardOutput.width != nil {
      let causesFirst = [report.outage].compactMap(\.self) + warnings
      lines =
        headline + causesFirst + problems.filter { !causesFirst.contains($0) } + tolerance + figures
    } else {
      lines = headline + ((figures + problems).isEmpty ? [] : tolerance + figures + problems)
    }
    let leftOver = statuses.compactMap { status in
      status.leftOverBackups.map { "\(status.replica.name): \($0)".shown }
    }
    let backup = report.lastBackup.map { ["last backup: \($0)"] } ?? []
    let longest = statuses.compactMap { status in status.historyStart.map { ($0, status.replica) } }
      .min { $0.0 < $1.0 }
    let history =
      StandardOutput.width == nil
      ? nil : longest.map { "history: back to \($0), on \($1.name.shown)" }
    return lines.map { Message.connected($0.shown).fitted } + leftOver + backup
      + (history.map { [$0] } ?? [])
  }

  /// The time for which a server that lags is watched.
  private static let watch = Duration.milliseconds(500)

  private static func report(on plane: RemoteControlPlane) async throws -> GroupReport {
    // The first server that answers names the others.
    let best = try await plane.status()
    let members = plane.isRelayed ? [] : best.members.compactMap { Address($0.peer.address) }
    let known = plane.addresses
    let addresses = known + members.filter { !known.contains($0) }
    let answers = await plane.statuses(at: addresses, ofAnyCluster: true)
    var servers = zip(addresses, answers).map { GroupReport.Server(address: $0, answer: $1) }
    if plane.isRelayed, let address = Address(best.replica.address) {
      servers.append(GroupReport.Server(address: address, answer: .success(best)))
    }
    var report = GroupReport(servers, of: plane.knownCluster)
    let lagging = report.servers.filter { $0.status.flatMap(report.lag(of:)) ?? 0 > 0 }
    guard !lagging.isEmpty else { return report }
    // In a busy group followers always lag a little. Only one that makes no progress has a problem.
    try await Task.sleep(for: watch)
    let later = await plane.statuses(at: lagging.map(\.address), ofAnyCluster: true)
    for (server, answer) in zip(lagging, later) {
      let applied = try? answer.get().applied
      if applied == server.status?.applied { report.stuck.insert(server.address) }
    }
    return report
  }

  private func sheet(of report: GroupReport) -> Sheet {
    var sheet = Sheet(
      "address", "replica", "name", "role", "term", "committed", "applied", "lag", "snapshot",
      "queued", "disk", "free", "release", "problem")
    for server in report.servers {
      let problem = Sheet.Cell(report.problem(of: server))
      guard let status = server.status else {
        let member = report.member(at: server.address)
        sheet.add(
          .text("\(server.address)"), member.map { .number($0.replica.rawValue) } ?? .none,
          Sheet.Cell(member?.name), .none, .none, .none, .none, .none, .none, .none,
          .none, .none, .none, problem)
        continue
      }
      sheet.add(
        .text("\(server.address)"), .number(status.replica.replica.rawValue),
        .text(status.replica.name), .text("\(status.role)"), .number(status.term.rawValue),
        .number(status.committed.rawValue), .number(status.applied.rawValue),
        report.lag(of: status).map { .number($0) } ?? .none,
        .number(status.snapshot.rawValue), .number(UInt64(status.queuedWrites)),
        Sheet.Cell(status.usedSpace), Sheet.Cell(status.freeSpace),
        status.release.isEmpty ? .none : .text(status.release), problem)
    }
    return sheet
  }

  /// A member or node that has not reported a status itself.
  private typealias Other = (replica: Sheet.Cell, name: String, role: Sheet.Cell, problem: String)

  /// Members whose addresses are not known, nodes that maintenance does not empty, and nodes that
  /// lack a required attribute.
  private func others(in report: GroupReport) -> [Other] {
    var others: [Other] = []
    for member in report.lostMembers {
      // A member whose name is known has found its group, and lacks only an address of its own.
      let option =
        member.peer.name.isEmpty ? "--join HOST:PORT of another member" : "--advertise HOST:PORT"
      let problem = "its address is not known; start it again with \(option)"
      others.append((.number(member.peer.replica.rawValue), member.peer.name, .none, problem))
    }
    for drain in report.haltedDrains {
      let obstacle = drain.obstacle ?? ""
      let problem = drain.isBlocked ? "it does not get empty: \(obstacle)" : obstacle
      others.append((.none, drain.node.name, "draining", problem))
    }
    for unfit in report.unfitNodes {
      let voters = unfit.voters == 1 ? "1 voter" : "\(unfit.voters) voters"
      let problem =
        "it lacks \(unfit.missing) and has \(voters); maintenance moves voters to nodes that have "
        + "all required attributes"
      others.append((.none, unfit.node.name, "unfit", problem))
    }
    return others
  }
}

extension ServiceStatus {
  fileprivate var warnings: [String] { [differingSettings].compactMap { $0 } + accessWarnings }
}
