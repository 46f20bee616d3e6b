import AionModel
import AionRPC
import ArgumentParser

struct Status: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Show the state of each member of the group.",
    discussion: """
      REPLICA is the member's number. LAG is the number of committed entries that the member has \
      not applied yet. DISK is the size of its data directory, and FREE the space that is left for \
      it, in bytes with -o json. PROBLEM says that the member cannot be reached, was removed, is \
      recovering, lags without progress, or belongs to another cluster than the others; or that \
      there is no leader, and which members are missing.

      A node of the database that is being drained has a line of its own, with the ROLE draining, \
      if replicas cannot move away from it, or if nothing moves them automatically; the latter is \
      no problem for --check. PROBLEM says why, and what to do. A node that has voters although \
      it lacks a required attribute has a line with the ROLE unfit, which is no problem for \
      --check either.

      -o json lists only servers. aionctl members has the members whose addresses are not known, \
      and aionctl nodes the nodes that are being drained.

      Exit codes with --check: 0 no problem; 2 no server was reached; 3 the group takes writes, \
      and PROBLEM says what is wrong; 4 the group takes no writes. Without --check: 0 if any \
      server was reached.
      """)

  @Flag(help: "Report problems by the exit code.") var check = false
  @OptionGroup var connection: Connection

  func run() async throws {
    let report = try await connection.run { try await Self.report(on: $0) }
    connection.printing.print(sheet(of: report))
    if check, report.verdict != .well { throw ExitCode(report.verdict.rawValue) }
  }

  /// The time for which a server that lags is watched.
  private static let watch = Duration.milliseconds(500)

  private static func report(on plane: RemoteControlPlane) async throws -> GroupReport {
    // The first server that answers names the others.
    let best = try await plane.status()
    let members = plane.isRelayed ? [] : best.members.compactMap { Address($0.peer.address) }
    let known = plane.addresses
    let addresses = known + members.filter { !known.contains($0) }
    let answers = await plane.statuses(at: addresses)
    var servers = zip(addresses, answers).map { GroupReport.Server(address: $0, answer: $1) }
    if plane.isRelayed, let address = Address(best.replica.address) {
      servers.append(GroupReport.Server(address: address, answer: .success(best)))
    }
    var report = GroupReport(servers)
    let lagging = report.servers.filter { $0.status.flatMap(report.lag(of:)) ?? 0 > 0 }
    guard !lagging.isEmpty else { return report }
    // In a busy group followers always lag a little. Only one that makes no progress has a problem.
    try await Task.sleep(for: watch)
    let later = await plane.statuses(at: lagging.map(\.address))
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
        sheet.add(
          .text("\(server.address)"), .none, .none, .none, .none, .none, .none, .none, .none, .none,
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
    // Programs rely on it that each object is a server with an address.
    if connection.printing.format == .table { addOthers(in: report, to: &sheet) }
    return sheet
  }

  /// Adds members whose addresses are not known, nodes that maintenance does not empty, and
  /// nodes that lack a required attribute.
  private func addOthers(in report: GroupReport, to sheet: inout Sheet) {
    for member in report.lostMembers {
      // A member whose name is known has found its group, and lacks only an address of its own.
      let option =
        member.peer.name.isEmpty ? "--join HOST:PORT of another member" : "--advertise HOST:PORT"
      sheet.add(
        replica: .number(member.peer.replica.rawValue), name: member.peer.name, role: .none,
        problem: "its address is not known; start it again with \(option)")
    }
    for drain in report.haltedDrains {
      let obstacle = drain.obstacle ?? ""
      sheet.add(
        replica: .none, name: drain.node.name, role: "draining",
        problem: drain.isBlocked ? "it does not get empty: \(obstacle)" : obstacle)
    }
    for unfit in report.unfitNodes {
      let voters = unfit.voters == 1 ? "1 voter" : "\(unfit.voters) voters"
      sheet.add(
        replica: .none, name: unfit.node.name, role: "unfit",
        problem: "it lacks \(unfit.missing) and has \(voters); maintenance moves voters to nodes "
          + "that have all required attributes")
    }
  }
}

extension Sheet {
  /// Adds a line for a member or node that has not reported a status itself.
  fileprivate mutating func add(replica: Cell, name: String, role: Cell, problem: String) {
    add(
      .none, replica, .text(name), role, .none, .none, .none, .none, .none, .none, .none, .none,
      .none, .text(problem))
  }
}
