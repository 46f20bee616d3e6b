import AionCatalog
import AionModel
import AionOutput
import AionRPC
import ArgumentParser

extension Shards {
  struct Recover: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "recover",
      abstract: "Let a granted shard go on without a majority of its voters.",
      discussion: """
        The furthest replica that answers becomes the only voter; maintenance then adds others. \
        Acknowledged writes that only the missing voters have are lost. If a majority answers \
        after all, this is an ordinary failover. Without --force it only shows what the shard \
        waits for, and ends with 1.
        """)

    @Argument(help: ShardName.help) var shard: ShardName
    @Flag(help: "Accept that writes may be lost.") var force = false
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.show { plane in
        let key = try await plane.key(of: shard)
        func find() async throws -> [ShardDescriptor] {
          try await plane.shards(of: key.table).filter { $0.key == key }
        }
        guard force else {
          for note in try await plane.forecast(.shard(key)).notes {
            StandardError.print(note.shown)
          }
          StandardError.print("aionctl: nothing was changed; --force may lose acknowledged writes")
          throw ExitCode(1)
        }
        let before = try await find().flatMap(\.voters).map(\.node)
        try await plane.complete(.survivor, of: key)
        let after = try await find()
        if case let voters = after.flatMap(\.voters), voters.count == 1, before.count > 1 {
          let others = before.filter { $0 != voters[0].node }.map(\.name).joined(separator: ", ")
          StandardError.print(
            "aionctl: warning: writes that \(others.shown) had, "
              + "and \(voters[0].node) did not, are lost"
          )
        }
        return Shards.sheet(of: after)
      }
    }
  }

  struct Confirm: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "confirm",
      abstract: "After a restore, compare the catalog with the hosts, and let it grant again.",
      discussion: """
        Shows the nodes that are missing, and the shards that are held elsewhere or at newer \
        epochs than in the backup. --apply repeats the splits since the backup, seals each shard \
        on all its holders, and grants it to the furthest.
        """)

    @Flag(help: "Confirm the restore.") var apply = false
    @Flag(help: "Also if nodes are missing, or unknown shards are dropped. Writes may be lost.")
    var force = false
    @OptionGroup var connection: Connection

    func validate() throws {
      if force, !apply { throw ValidationError("--force needs --apply") }
    }

    func run() async throws {
      try await connection.show { plane in
        let answer = try await plane.ask(elector: apply ? .confirm(force: force) : .survey)
        var sheet = Sheet(columns: ["finding"], rows: answer.asLines.map { [.text($0)] })
        if case .restore(let report) = answer, connection.printing.format != .table {
          report.addFacts(to: &sheet)
        }
        return sheet
      }
    }
  }
}

extension Nodes {
  struct StopOK: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "stop-ok",
      abstract: "Reserve a stop of nodes with hosts, if no shard loses its majority.",
      discussion: """
          aionctl nodes stop-ok node-7 --wait && systemctl restart database

        Counts the nodes that are down, behind or reserved already, and names the shards that \
        forbid the stop. It ends with 0 once the leaders have left the nodes. Nothing is copied \
        until a node's next process registers, or the time is over; then its leaders return.
        """)

    @Argument(help: "Their names.", transform: { try NodeID($0) }) var nodes: [NodeID]
    @Option(
      name: .customLong("for"),
      help: ArgumentHelp("How long the reservation lasts.", valueName: "time"))
    var time = "5m"
    @Flag(help: "Ask again until the stop is safe.") var wait = false
    @Flag(help: "End the reservation.") var cancel = false
    @OptionGroup var connection: Connection

    func run() async throws {
      guard let seconds = ConnectionSettings.seconds(in: time), (0.001...4e6).contains(seconds)
      else {
        throw ValidationError("--for: write a number of seconds, or a time such as 30m")
      }
      try await connection.show { plane in
        if cancel { _ = try await plane.propose(.reserveStop(nodes, for: nil)) }
        var said = ""
        while !cancel {
          do throws(ClusterError) {
            try await plane.reserveStop(of: nodes, for: .seconds(seconds))
            break
          } catch {
            guard wait, case Refusals.cannotStop = error else { throw error }
            if exchange(&said, with: error.message) != said {
              StandardError.print("aionctl: \(said)")
            }
          }
        }
        var sheet = Sheet("node", "stop")
        for node in nodes { sheet.add(.text(node.name), .text(cancel ? "cancelled" : "reserved")) }
        return sheet
      }
    }
  }
}

extension RemoteControlPlane {
  /// Recorded also below feature level 2.
  func leadership(of table: TableKey) async throws(ClusterError) -> LeadershipKind {
    guard try await supports(TableDescriptor.kind.level) else { return .recorded }
    return try await self.table(table)?.leadership ?? .recorded
  }
}
