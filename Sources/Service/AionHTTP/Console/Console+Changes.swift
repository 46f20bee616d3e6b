import AionCatalog
import AionModel
import AionRPC

extension Console {
  /// The newest 40 that pass, newest first. It reads back through about 20,000 commands at most,
  /// and stops early at very large ones.
  ///
  /// - Returns: With the `before` of the next older page; nil if no older change is kept.
  func recentChanges(
    before end: LogIndex, passing: (Change) -> Bool
  ) throws -> (changes: [Change], older: LogIndex?) {
    var (found, end, budget) = ([Change](), min(end, state.applied.next), 20_000)
    while end > 1, budget > 0 {
      var (start, isOldest) = (LogIndex(max(end.rawValue, 257) - 256), false)
      var page: RecentChanges
      do { page = try source.newestChanges(in: start..<end) } catch {
        guard case .compacted(_, let oldest) = error else { throw error }
        guard oldest < end else { return (found, nil) }
        (start, isOldest) = (oldest, true)
        page = try source.newestChanges(in: start..<end)
      }
      for change in page.changes {
        budget -= change.batch.commands.count
        if change.isOfCatalog, passing(change) { found.append(change) }
        if found.count == 40 { return (found, change.index) }
      }
      if page.isCut { return (found, page.changes.last?.index) }
      if isOldest { return (found, nil) }
      (end, budget) = (start, budget - 1)
    }
    return (found, end > 1 ? end : nil)
  }

  func changes() throws -> Content {
    let (node, table, shard, text) = (
      try take("node", .node), try self.table(named: "table"), try self.shard(named: "shard"),
      target["text"]
    )
    var builds: Set<IndexDefinition> = []
    let (changes, older) = try recentChanges(
      before: try take("before", .id) ?? state.applied.next
    ) { change in
      let commands = change.batch.commands
      let isOfTable = table.map { key in
        commands.indices.contains {
          commands[$0].concerns(key, outcome: change.outcome.ofCommand(at: $0))
        }
      }
      guard isOfTable != false, shard.map({ !change.commands(concerning: $0).isEmpty }) != false,
        node.map({ node in
          change.summary.topics.contains(.node(node)) || commands.contains { $0.concerns(node) }
        }) != false
      else { return false }
      // Only the newest step of a build.
      if text == nil, case .buildIndex(let index)? = commands.last {
        return builds.insert(index).inserted
      }
      // Renewals would fill the page, so they show only in a search.
      return text.map {
        """
        \(change.batch.origin?.author?.description ?? "") \(change.batch.origin?.cause ?? "") \
        \(commands.filter { !$0.isCondition }.prefix(16))
        """
        .contains($0)
      } ?? !commands.allSatisfy(\.isOfRenewal)
    }
    let filters = [
      ("text", "Who, why or what"), ("node", "Node"), ("table", "Table"), ("shard", "Shard"),
    ]
    let inputs = filters.map(input)
    let kept = filters.compactMap { name, _ in
      target[name].map { "&amp;\(name)=\(query: $0)" as HTML }
    }
    let more: HTML =
      older.map { "<a href=\"/console/changes?before=\($0)\(kept)\">Older changes</a>" }
      ?? "No older change is in memory. <code>aionlog history</code> reads the log."
    return Content(
      title: "Changes",
      body:
        """
        <section><form>\(inputs)<button>Filter</button></form>\
        \(self.table(of: changes, concerning: shard))\(HTML.note(more))</section>
        """
    )
  }

  func table(of changes: some Sequence<Change>, concerning shard: ShardKey?) -> HTML {
    let rows = changes.map { change -> [HTML] in
      let commands =
        shard.map(change.commands(concerning:))
        ?? change.shownCommands
      let key = commands.first?.subjects.changedShard
      let words: HTML = "\(withNames(commands.first?.description ?? "").cut(to: ByteCount(200)))"
      let what: HTML =
        key.map { shard == nil ? "<a href=\"/console/shard?id=\($0)\">\(words)</a>" : words }
        ?? words
      let rest: HTML =
        commands.count > 1 ? " <span class=\"note\">and \(commands.count - 1) more</span>" : ""
      let cause = key.map { change.batch.origin?.cause(of: $0) } ?? change.batch.origin?.cause
      let time = "\(change.proposedAt)"
      return [
        "\(change.index)", "<span class=\"what\">\(what)\(rest)</span>",
        "<time datetime=\"\(time)\">\(time.prefix(10)) \(time.dropFirst(11).prefix(8))</time>",
        "\(change.batch.origin?.author?.description ?? "the control plane")",
        "\(cause ?? "–")",
      ]
    }
    return .table(
      ["Index", "What", "When (UTC)", "Who", "Why"], rows,
      else: "No such change is among the recent ones.")
  }
}

extension Command {
  /// A lock's renewal checks its owner's key.
  fileprivate var isOfRenewal: Bool {
    if case .renewMetadata = self { true } else { isCondition }
  }
}

extension Change {
  /// The words of a skipped expiry would say that its key has expired.
  fileprivate var shownCommands: [Command] {
    batch.commands.enumerated().filter { place, command in
      command.idempotencyKey == nil && !command.isCondition
        && outcome.ofCommand(at: place) != .skipped
    }.map(\.element)
  }
}
