import AionLeadership
import AionModel
import AionOutput
import AionPlane
import AionRPC
import ArgumentParser

extension Shards {
  struct Recover: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "recover",
      abstract: "Let granted shards go on without a majority of their voters.",
      discussion: """
        The furthest replica that answers becomes the only voter; maintenance then adds others. \
        Acknowledged writes that only the missing voters have are lost. If a majority answers \
        after all, this is an ordinary failover. Without --force it only shows what the shard \
        waits for, and exits with 1.

        For a table or a database it takes all their shards that are sealed or have no quorum. \
        WRITES is safe if the ordinary election can go ahead; such a shard is not forced. For the \
        others it first names the copies that it leaves out, and asks at a terminal. \
        After a restore, the live holders stay voters.
        """)

    @Argument(help: "A shard, shop.orders/7; a table, shop.orders; or a database, shop.") var shard:
      String
    @Flag(help: "Accept that writes may be lost.") var force = false
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.show { plane in
        let before = try await plane.snapshot()
        let (keys, risks) = try await blockedShards(in: before, on: plane)
        let endangered = Set(risks.endangered)
        func sheet(in state: ClusterSnapshot) -> Sheet {
          let shards = keys.compactMap(state.shard)
          var sheet = Shards.sheet(of: shards)
          sheet.add(
            column: "writes", shards.map { endangered.contains($0.key) ? "may be lost" : "safe" })
          return sheet
        }
        try Question.warn(of: risks.warnings, asks: force && !yes)
        guard force || keys.isEmpty else {
          for note in keys.count == 1
            ? try await plane.askLeader(ForecastRequest.shard(keys[0])).notes : []
          {
            Message.print(Message.connected(before.withTableNames(note).shown).fitted)
          }
          connection.printing.print(
            await sheet(in: before).namingTables(on: plane, for: connection.printing.format))
          Message.print("aionctl: nothing was changed; --force may lose acknowledged writes")
          throw ExitCode(1)
        }
        // A voter may fail at any moment, so a safe shard stays safe only without force. Those that
        // cannot be forced get their refusal.
        let forced = keys.filter {
          endangered.contains($0) || before.leadership(of: $0.table) != .granted
            || before.awaitsConfirmation || before.shard($0) == nil
        }
        var hasForced = false
        do throws(ClusterError) {
          for batch in Self.forcing(forced).inBatches {
            _ = try await plane.propose(batch)
            hasForced = true
          }
          for key in keys { try await plane.waitUntilAtRest(key) }
        } catch {
          guard hasForced, !error.isUnknowable else { throw error }
          throw ExitCode.doneInPart("\(error)")
        }
        let after = try await plane.snapshot()
        for key in keys { warn(from: before.shard(key), to: after.shard(key)) }
        return sheet(in: after)
      }
    }

    private static func forcing(_ keys: [ShardKey]) -> [Command] {
      keys.map { .changeShard($0, to: .survivor) }
    }

    private func blockedShards(
      in state: ClusterSnapshot, on plane: RemoteControlPlane
    ) async throws -> ([ShardKey], Review) {
      let isSingle = ShardName(argument: shard) != nil
      // A narrowed shard goes on once its sibling does.
      let named = try await namedShards(in: state, on: plane).filter { key in
        isSingle
          || state.hostedShard(key).map { $0.record.sibling == nil || $0.record.guards.isWithheld }
            == true
      }
      var risks = Review()
      for batch in Self.forcing(named).inBatches {
        let own = try await plane.review(batch.commands)
        risks.findings += own.findings
        risks.endangered += own.endangered
      }
      let endangered = Set(risks.endangered)
      return (named.filter { isSingle || state.isSealed($0) || endangered.contains($0) }, risks)
    }

    private func namedShards(
      in state: ClusterSnapshot, on plane: RemoteControlPlane
    ) async throws -> [ShardKey] {
      if let one = ShardName(argument: shard) { return [try await plane.key(of: one)] }
      if let name = TableName(argument: shard) {
        return state.shards(of: try await plane.key(of: name)).map(\.key)
      }
      return state.shards(in: try await plane.id(of: DatabaseArgument(shard))).map(\.key)
    }

    private func warn(from old: ShardDescriptor?, to new: ShardDescriptor?) {
      guard let old, let new, old.voters.count > 1, new.voters.count == 1,
        let leader = new.leader?.node
      else { return }
      let others = old.voters.map(\.node).filter { $0 != leader }.names
      Message.print(
        "aionctl: warning: writes that \(others.shown) had, and \(leader) did not, are lost")
    }
  }

  struct Confirm: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "confirm",
      abstract: "After a restore, compare the catalog with the hosts, and let it grant again.",
      discussion: """
        Shows how many shards will stop or go on, the nodes that are missing, and what differs \
        from the backup. --apply adopts the tables, names, drops, splits and moves since then. \
        Each shard is granted once the nodes that may hold it have answered. Run it again for the \
        tables of nodes that come late.

        Before the confirmation, nodes, roles and transactions can be changed, and recorded shards \
        fail over. Routes follow the hosts, except for tables and splits that are newer than the \
        backup. Afterwards, a shard that still waits counts as unavailable, even if its old leader \
        serves.

        A dropped database comes back without the tables that were dropped. If a table was purged \
        and its id used again, the newer table gets the id, and copies of the older one are \
        orphans. Tables with the routing modulo are not adopted; create them again under their \
        ids. The newer copy of a late node takes part in the election if the node calls before the \
        first grant, and is an orphan after that. If a node has its old disk again after another \
        disk has voted in its place, its copies count as lost.

        The findings name the copies that --force would overwrite or leave out. An engine that \
        elects its own leaders may name a voter that the catalog does not know. If that voter is \
        gone for good, add it with aionctl nodes add and mark it down, so that maintenance \
        replaces it.

        A node of another cluster is rejected. Keep other nodes away in three cases where that \
        check cannot help: both clusters have the same initial members, and one has had no host \
        yet, was restored from a backup of that time, or has old data (see \
        Docs/Operating/Upgrading.md); a test cluster was restored from a backup of this cluster; \
        or the backup is unchecked, and so names no cluster.

        If you restore a second time, from a backup that is older than the first restore, restart \
        the nodes. A running host moves only to a control plane that was restored from its present \
        one.
        """)

    @Flag(help: "Confirm the restore.") var apply = false
    @Flag(help: "Do not wait for nodes that are down. Writes may be lost.")
    var force = false
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false
    @Flag(help: "List each shard, also at a terminal.") var shards = false
    @OptionGroup var connection: Connection

    func validate() throws {
      if force, !apply { throw ValidationError("--force needs --apply") }
    }

    func run() async throws {
      try await connection.show { plane in
        if force { try Question.warn(of: await costOfForce(on: plane), asks: !yes) }
        let report = try await plane.askLeader(
          apply ? RestoreRequest.confirm(force: force) : .survey)
        var lines = report.lines
        if connection.printing.format == .table, !shards,
          StandardOutput.width != nil
        {
          lines = report.summary(naming: await TableNames(on: plane).all)
        }
        var sheet = Sheet(columns: ["finding"], rows: lines.map { [.text($0)] })
        if connection.printing.format != .table {
          report.addFacts(to: &sheet)
        }
        return sheet
      }
    }

    private func costOfForce(on plane: RemoteControlPlane) async throws(ClusterError) -> [String] {
      do {
        let report = try await plane.askLeader(RestoreRequest.survey)
        let lines = report.findings.filter(\.isCostOfForce).map(\.line)
        return lines + (lines.isEmpty || report.omitted == 0 ? [] : ["and there may be more"])
      } catch Refusals.behindHosts {
        return [Refusals.behindHosts(()).message]
      }
    }
  }
}

extension RestoreComparison.Finding {
  fileprivate var isCostOfForce: Bool {
    if case .unknownShard = self { return true }
    return if case .forcing = self { true } else { false }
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
        forbid the stop. It exits with 0 once the leaders have left the nodes. Nothing is copied \
        until a node's next process registers, or the time is over; then its leaders return.

        An unhealthy voter does not count toward a majority. A shard with fewer than three voters \
        always forbids a stop, and so does a shard whose replicas are changing. Recorded shards \
        are not checked. Without --wait, a stop that is not safe exits with 1.
        """)

    @Argument(help: "Their names.", completion: .nodes, transform: { try NodeID($0) }) var nodes:
      [NodeID]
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
              Message.print("aionctl: \(said)")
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
  func leadership(of table: TableKey) async throws(ClusterError) -> LeadershipKind {
    try await self.table(table)?.leadership ?? .recorded
  }
}

extension ClusterSnapshot {
  fileprivate func lacksQuorum(_ key: ShardKey) -> Bool {
    guard let shard = hostedShard(key), shard.kind == .granted else { return false }
    return !shard.isMajority {
      shard.present.contains($0) && !shard.suspects.contains($0) && hostProcess(of: $0.node) != nil
    }
  }
}
