import AionCatalog
import AionModel
import AionPlacement
import AionRPC

extension Console {
  /// Something that is wrong, and what to type.
  private struct Finding {
    let condition: Condition
    let text: HTML
    var command: String?
  }

  func overview() async -> Content {
    let (health, nodes) = (source.health(of: state, by: watch), state.nodes())
    let members = await source.statuses(of: status.members.map(\.peer))
    let findings = (findings(ofMembers: members) + findings(of: nodes) + findings(of: health))
      .sorted { $0.condition < $1.condition }
    let worst = findings.first?.condition ?? .good
    let verdict =
      worst == .bad
      ? "Something needs you now"
      : worst == .good ? "All is well" : "Working, with warnings"
    let rows = findings.prefix(20).map { finding -> HTML in
      """
      <li class="\(finding.condition)">\(finding.condition.mark)<span>\(finding.text)</span>\
      \(finding.command.map(HTML.command) ?? "")</li>
      """
    }
    let totals = HTML.facts([
      "Members": "\(members.count) of \(status.members.count)",
      "Nodes live":
        "<a href=\"/console/nodes\">\(nodes.count(where: \.isLive)) of \(nodes.count)</a>",
      "Tables": "<a href=\"/console/databases\">\(state.tableRecords.count)</a>",
      "Shards": "\(health.total)",
      "Disks": health.space.map { "<a href=\"/console/nodes\">\($0.disks.percentUsed) % used</a>" },
      "Changing": "<a href=\"/console/moving\">\(state.shardChanges().count)</a>",
    ])
    let body: [HTML] = [
      "<p class=\"verdict \(worst)\">\(worst.mark)\(verdict)</p>",
      rows.isEmpty ? "" : "<ul class=\"findings\">\(rows)</ul>",
      "<div class=\"totals\">\(totals)</div>",
      .section("Nodes by zone", map(of: nodes)), .section("Members", table(of: members)),
    ]
    return Content(title: "Overview", body: "\(body)")
  }

  private func findings(ofMembers answering: [ServiceStatus]) -> [Finding] {
    var found: [Finding] = []
    if status.leader == nil {
      found.append(
        Finding(
          condition: .bad, text: "The control plane has no leader, and takes no writes.",
          command: "aionctl status"))
    }
    for peer in status.members.map(\.peer) {
      guard let own = answering.first(where: { $0.replica.replica == peer.replica }) else {
        found.append(
          Finding(
            condition: .warn, text: "Member \(peer.name) does not answer.",
            command: "aionctl status"))
        continue
      }
      found += (own.problems.prefix(1) + own.accessWarnings).map {
        Finding(condition: .warn, text: "Member \(peer.name): \($0)")
      }
    }
    if state.awaitsConfirmation {
      found.append(
        Finding(
          condition: .bad, text: "The restore is not confirmed, so no shard is granted.",
          command: "aionctl shards confirm"))
    }
    if let differing = status.differingSettings {
      found.append(Finding(condition: .warn, text: "\(differing)"))
    }
    return found
  }

  private func findings(of nodes: [NodeDescriptor]) -> [Finding] {
    let down = nodes.filter { !$0.isLive && state.placementCount(on: $0.id) > 0 }
    var found = down.prefix(3).map { node in
      Finding(
        condition: .warn,
        text:
          "Node \(HTML.link(node.id)) is down, with \(state.placementCount(on: node.id)) replicas.",
        command: "aionctl shards list --node \(node.id.name.forShell)")
    }
    if down.count > 3 {
      found.append(
        Finding(
          condition: .warn,
          text: "<a href=\"/console/nodes\">\(down.count - 3) more nodes</a> are down.",
          command: "aionctl nodes"))
    }
    for drain in status.drains.filter({ $0.obstacle != nil }).prefix(3) {
      found.append(
        Finding(
          condition: .warn,
          text: "The drain of \(HTML.link(drain.node)) is stuck: \(drain.obstacle ?? "")"))
    }
    return found
  }

  private func findings(of health: ShardHealth) -> [Finding] {
    let known = health.conditions ?? ShardHealth.Conditions()
    let counts: [(cause: ShardCondition.Cause, count: Int)] = [
      (.sealed, known.sealed), (.noQuorum, health.withoutQuorum), (.noLeader, health.withoutLeader),
      (.stuck, health.stuck), (.noRoom, known.waitingForRoom),
      (.maintenanceOff, known.waitingForMaintenance),
      (.lostDisk, known.withLostDisk), (.failedEngine, known.withFailedEngine),
      (.suspectReplica, health.suspectReplicas), (.underReplicated, health.underReplicated),
      (.badlySpread, health.badlySpread),
    ]
    var found = counts.filter { $0.count > 0 }.map { cause, count in
      let start: HTML = "<a href=\"/console/problems?cause=\(String(describing: cause))\">"
      return Finding(
        condition: Condition(cause.state),
        text: "\(start)Shards \(cause.heading): <b>\(count)</b></a>",
        command: "aionctl shards list --problems")
    }
    if let space = health.space, space.shardsWithoutRoom > 0 {
      found.append(
        Finding(condition: .warn, text: "There is \(space.verdict).", command: "aionctl nodes"))
    }
    if health.conditions == nil {
      found.append(Finding(condition: .warn, text: "Only the leader knows all problems of shards."))
    }
    return found + health.warnings.map { Finding(condition: .warn, text: "\(withNames($0))") }
  }

  private func table(of answering: [ServiceStatus]) -> HTML {
    let rows = status.members.map { member -> (Condition, [HTML]) in
      let own = answering.first { $0.replica.replica == member.peer.replica }
      let condition: Condition =
        own == nil ? .bad : own?.problems.first == nil ? .good : .warn
      let role =
        member.peer.replica == status.leader ? "leader" : member.votes ? "follower" : "learner"
      let lag = member.matched.map { Int(status.last.rawValue - min($0, status.last).rawValue) }
      let disk = own?.usedSpace.map { "\($0) used, \(own?.freeSpace ?? .zero) free" }
      return (
        condition,
        [
          "\(member.peer.name)", condition.badge(own == nil ? "no answer" : role),
          lag.map { "\($0)" } ?? "–", "\(disk ?? "–")", "\(member.peer.address)",
          "\(own?.release ?? "–")",
        ]
      )
    }
    return .table(
      ["Member", "Role", "Lag", "Disk", "Address", "Release"], rows.sorted { $0.0 < $1.0 }.map(\.1),
      else: "None yet.")
  }

  /// The worst nodes first, as many as fit into 80 kB.
  private func map(of nodes: [NodeDescriptor]) -> HTML {
    guard !nodes.isEmpty else { return .note("No node has registered yet.") }
    let most = max(1, nodes.map { state.placementCount(on: $0.id) }.max() ?? 0)
    let isSmall = nodes.count <= 48
    var (zones, length, shown) = ([String: [HTML]](), 0, 0)
    for node in worstFirst(nodes) where length < 80_000 {
      let ((condition, word), load) = (condition(of: node), state.placementCount(on: node.id))
      let start: HTML =
        """
        <a class="\(condition) s\((load * 3 + most / 2) / most)" \
        href="/console/node?name=\(query: node.id)"
        """
      let tile: HTML =
        isSmall
        ? "\(start)><b>\(condition.mark)\(node.id)</b>\(word), \(load) replicas</a>"
        : """
        \(start) title="\(node.id): \(word), \(load)">\
        \(condition == .good ? "" : condition.mark)</a>
        """
      let zone = zone(of: node.id) ?? "No zone"
      length += tile.text.utf8.count + (zones[zone] == nil ? zone.utf8.count + 60 : 0)
      zones[zone, default: []].append(tile)
      shown += 1
    }
    let groups = zones.sorted { $0.key < $1.key }.map {
      "<div><h3>\($0.key)</h3><p>\($0.value)</p></div>" as HTML
    }
    let rest: HTML =
      shown < nodes.count
      ? """
       \(nodes.count - shown) more, none of them worse, are in <a href="/console/nodes">Nodes\
      </a>.
      """
      : ""
    return
      """
      <div class="map \(isSmall ? "tiles" : "dots")">\(groups)</div>\
      \(HTML.note("A larger node has more replicas.\(rest)"))
      """
  }
}
