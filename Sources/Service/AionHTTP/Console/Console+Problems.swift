import AionCatalog
import AionModel
import AionPlacement

extension Condition {
  init(_ state: ShardCondition.State) {
    self =
      switch state {
      case .unavailable: .bad
      case .degraded: .warn
      case .changing: .busy
      case .serving: .good
      }
  }
}

extension Console {
  /// The shards with their conditions, the worst first.
  func judged(
    _ shards: [ShardDescriptor]
  ) -> [(shard: ShardDescriptor, condition: Condition, text: String)] {
    ShardSurvey(of: state, by: watch).conditions(of: shards).worstFirst.map { entry in
      let own = entry.condition ?? ShardCondition()
      let text = own.cause == nil ? "serving" : String(own.text.prefix { $0 != ";" })
      return (entry.shard, Condition(own.state), text)
    }
  }

  func problems() throws -> Content {
    let causes = ShardCondition.Cause.allCases
    let name = try take("cause", .choice(causes.map { "\($0)" }))
    let cause = name.flatMap(ShardCondition.Cause.init(name:))
    let node = try take("node", .node)
    let shards = (try table(named: "table").map { state.shards(of: $0) } ?? Array(state.shards()))
      .filter { shard in node.map { shard.placement(on: $0) != nil } ?? true }
    let found = ShardSurvey(of: state, by: watch).problems(among: shards, with: cause).worstFirst
    let groups = Dictionary(grouping: found) { $0.condition?.cause }
    let sections = causes.compactMap { own in
      groups[own].map { section(of: own, $0, isOnly: cause != nil || groups.count == 1) }
    }
    let kept: HTML = name.map { "<input type=\"hidden\" name=\"cause\" value=\"\($0)\">" } ?? ""
    let inputs = [("table", "Table"), ("node", "Node")].map(input)
    let isFiltered = cause != nil || node != nil || target["table"] != nil
    let findings = isFiltered ? [] : findingsBesideShards.map(row)
    let others: HTML = findings.isEmpty ? "" : "<ul class=\"findings\">\(findings)</ul>"
    let none: HTML =
      found.isEmpty && findings.isEmpty ? "<section>\(HTML.note("None."))</section>" : ""
    return Content(
      title: "Shards \(cause?.heading ?? "with problems")",
      body: "\(others)<form>\(kept)\(inputs)<button>Filter</button></form>\(sections)\(none)",
      isRefreshed: shards.count <= Self.refreshedShardLimit)
  }

  /// Such as a member that is down, or a store that is full.
  private var findingsBesideShards: [ClusterVerdict.Finding] {
    let findings = source.facts(of: state, by: watch).judged().verdict.findings
    return findings.prefix(20).filter { $0.subject == .members || $0.subject == .other }
  }

  /// The shards with one cause, the oldest first. Those that need the same are explained once.
  private func section(
    of cause: ShardCondition.Cause, _ entries: [ShardProblems], isOnly: Bool
  ) -> HTML {
    let remedies = Dictionary(grouping: entries) { $0.condition?.remedy?.pattern }
      .values.sorted { ($1.count, $0[0].shard.key) < ($0.count, $1[0].shard.key) }
    let shown = remedies.prefix(isOnly ? 10 : 3)
    let blocks = shown.map { block(of: $0, naming: isOnly ? 24 : 8) }
    let others = remedies.dropFirst(shown.count).joined().count
    let rest: HTML =
      others == 0
      ? ""
      : .note(
        """
        <a href="/console/problems?cause=\(String(describing: cause))">\(others) more</a> need \
        something else. \(command("aionctl shards list --problems")) lists all.
        """)
    let oldest = entries[0].condition ?? ShardCondition()
    return """
      <section><h2>Shards \(cause.heading): \(entries.count) \
      \(Condition(oldest.state).badge(oldest.description)) \
      \(HTML.command(String(describing: cause)))</h2>\(blocks)\(rest)</section>
      """
  }

  private func block(of entries: [ShardProblems], naming limit: Int) -> HTML {
    let first = entries[0].condition ?? ShardCondition()
    let links = entries.prefix(limit).map { "\(link($0.shard.key)) " as HTML }
    let more: HTML = entries.count > limit ? "and \(entries.count - limit) more" : ""
    let example: HTML = entries.count > 1 ? " <span class=\"note\">(the first shard)</span>" : ""
    let facts = HTML.facts([
      "Why": "\(withNames(first.text))\(example)",
      "What to do": first.advice.map { advice(withNames($0)) },
      "Shards": "<span class=\"links\">\(links)\(more)</span>",
    ])
    return "<div class=\"remedy\">\(facts)</div>"
  }

  /// A command at its end is set off, so that a click selects it.
  private func advice(_ text: String) -> HTML {
    if text.hasPrefix("aionctl ") { return command(text) }
    guard let start = text.ranges(of: ": aionctl ").last?.lowerBound else { return "\(text)" }
    return "\(text[...start]) \(command(String(text[start...].dropFirst(2))))"
  }
}
