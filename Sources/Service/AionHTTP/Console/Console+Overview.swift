import AionModel
import AionPlacement
import AionPlane
import AionRPC

extension Console {
  func overview() async -> Content {
    let members = await source.statusesOfMembers()
    let facts = source.facts(of: state, by: watch)
    var (verdict, health) = facts.judged()
    if health.total <= Self.refreshedShardLimit {
      ShardSurvey(of: state, by: watch).nameObstacles(in: &health)
    }
    let nodes = state.nodes()
    let worst = Condition(verdict.level)
    let rows = verdict.findings.prefix(20).map(row)
    // What could be lost next matters only while nothing is critical.
    let gist = verdict.level == .critical ? verdict.findings.first?.text : health.tolerance?.summary
    let tolerance: HTML = gist.map { "<small>\($0.asSentence)</small>" } ?? ""
    let hasShards = !nodes.isEmpty || health.total > 0 || state.tableRecords.count > 0
    func ofShards(_ fact: HTML) -> HTML? { hasShards ? fact : nil }
    let totals = HTML.facts([
      "Members": "\(members.count) of \(status.members.count)",
      "Keys": "<a href=\"/console/keys\">\(state.metadataRecords.count)</a>",
      "Keys that expire": hasShards ? nil : "\(state.expiries.count)",
      "Quota": hasShards ? nil : "\(state.useOfRoom)",
      "Nodes live": ofShards(
        "<a href=\"/console/nodes\">\(nodes.count(where: \.isLive)) of \(nodes.count)</a>"),
      "Tables": ofShards("<a href=\"/console/databases\">\(state.tableRecords.count)</a>"),
      "Shards": ofShards("\(health.total)"),
      "Disks": health.space.map { "<a href=\"/console/nodes\">\($0.disks.percentUsed) % used</a>" },
      "Changing": ofShards("<a href=\"/console/moving\">\(state.shardChanges().count)</a>"),
      "Last backup": members.compactMap(\.lastBackup).max().map { time in
        let text = time.description
        return "<time>\(text.prefix(10))</time> <time>\(text.dropFirst(11).prefix(5)) UTC</time>"
      } ?? "none",
    ])
    let body: [HTML] = [
      "<p class=\"verdict \(worst)\">\(worst.mark)\(verdict.level.headline)\(tolerance)</p>",
      rows.isEmpty ? "" : "<ul class=\"findings\">\(rows)</ul>",
      "<div class=\"totals\">\(totals)</div>",
      hasShards ? .section("Nodes by zone", map(of: nodes)) : "",
      .section("Members", table(of: members, facts.members)),
    ]
    return Content(title: "Overview", body: "\(body)")
  }

  func row(of finding: ClusterVerdict.Finding) -> HTML {
    var text: HTML = "\(finding.text.asSentence)"
    var command: String?
    switch finding.subject {
    case .members: command = "aionctl status"
    case .restore: command = "aionctl shards confirm"
    case .node(let node):
      text = "<a href=\"/console/node?name=\(query: node)\">\(text)</a>"
      command = "aionctl shards list --node \(shellWord(node.name))"
    case .shards(let cause):
      text = "<a href=\"/console/problems?cause=\(String(describing: cause))\">\(text)</a>"
      command = "aionctl shards list --problems"
    case .other: break
    }
    let condition = Condition(finding.level)
    return """
      <li class="\(condition)">\(condition.mark)<span>\(text)</span>\
      \(command.map(self.command) ?? "")</li>
      """
  }

  private func table(of answering: [ServiceStatus], _ facts: [ClusterFacts.Member]) -> HTML {
    let rows = status.members.map { member -> (Condition, [HTML]) in
      let own = answering.first { $0.replica.replica == member.peer.replica }
      let condition: Condition =
        own == nil ? .bad : own?.problems.first == nil ? .good : .warn
      let role =
        member.peer.replica == status.leader ? "leader" : member.votes ? "follower" : "learner"
      // A leader does not know how far a member is that has never answered it.
      let matched = own == nil && member.matched == .zero ? nil : member.matched
      let lag = matched.map { Int(status.last.rawValue - min($0, status.last).rawValue) }
      let disk = own?.usedSpace.map { "\($0) used, \(own?.freeSpace ?? .zero) free" }
      return (
        condition,
        [
          "\(member.peer.name)", condition.badge(own == nil ? "no answer" : role),
          "\(facts.first { $0.id == member.peer.replica }?.zone ?? "–")",
          lag.map { "\($0)" } ?? "–", "\(disk ?? "–")", "\(member.peer.address)",
          "\(own?.release ?? "–")",
        ]
      )
    }
    return .table(
      ["Member", "Role", "Zone", "Lag", "Disk", "Address", "Release"],
      rows.sorted { $0.0 < $1.0 }.map(\.1),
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

extension Condition {
  fileprivate init(_ level: ClusterVerdict.Level) {
    self =
      switch level {
      case .critical: .bad
      case .warning: .warn
      case .well: .good
      }
  }
}

extension String {
  /// With a capital, unless it begins with a name.
  fileprivate var asSentence: String {
    let words = ["member", "node", "nodes", "only", "shards", "the", "there", "you", "zone"]
    return words.contains { hasPrefix("\($0) ") } ? prefix(1).uppercased() + dropFirst() : self
  }
}
