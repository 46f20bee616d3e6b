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
    let cause = causes.first { "\($0)" == name }
    let node = try take("node", .node)
    let shards = (try table(named: "table").map { state.shards(of: $0) } ?? Array(state.shards()))
      .filter { shard in node.map { shard.placement(on: $0) != nil } ?? true }
    let found = ShardSurvey(of: state, by: watch).problems(among: shards, with: cause).worstFirst
    let rows = found.lazy.map { entry -> [HTML] in
      let own = entry.condition ?? ShardCondition()
      return [
        link(entry.shard.key), Condition(own.state).badge(own.description), "\(own.text)",
        own.advice.map(HTML.command) ?? "–",
      ]
    }
    let kept: HTML = name.map { "<input type=\"hidden\" name=\"cause\" value=\"\($0)\">" } ?? ""
    let inputs = [("table", "Table"), ("node", "Node")].map(input)
    let table = HTML.table(
      ["Shard", "Condition", "Why", "What to do"], rows, of: found.count, else: "None.")
    return Content(
      title: "Shards \(cause?.heading ?? "with problems")",
      body: "<section><form>\(kept)\(inputs)<button>Filter</button></form>\(table)</section>",
      isRefreshed: shards.count <= 100_000)
  }
}
