import AionCatalog
package import AionModel
import Synchronization

/// Applies an interest at the reader's end, to consecutive changes that came without summaries,
/// as from a `ChangeSource` of another package.
///
/// It goes by what the commands name, and passes a change when in doubt.
package struct ChangeSieve: Sendable {
  private let interest: Interest
  /// For filters by node: a command that takes a replica away need not name its node.
  private var state: ClusterState?
  private var needsState: Bool
  /// The change at which the last page has stopped, because its edits are not known.
  package private(set) var gap: ClusterError?

  package init(_ interest: Interest) {
    self.interest = interest
    needsState = interest.filters.contains { $0.databaseID == nil }
  }

  /// Fetches the state if the filters need it.
  mutating func prepare(by source: some ChangeSource) async throws(ClusterError) {
    guard needsState else { return }
    state = ClusterState(try await source.snapshot())
    needsState = false
  }

  package mutating func sift(_ page: ChangePage) -> ChangePage {
    guard interest != .everything else { return page }
    var own = ChangePage(changes: [], through: page.through)
    for change in page.changes {
      let topics = appliedTopics(of: change) ?? likelyTopics(of: change)
      switch interest.share(of: topics) {
      case .nothing: break
      case .batch: own.changes.append(change)
      case .edits(let edits): own.entries.append(MetadataChange(index: change.index, edits: edits))
      case .unknownEdits:
        gap = .compacted(asked: change.index, oldest: change.index.next)
        own.through = change.index.previous
        return own
      }
    }
    return own
  }

  private mutating func appliedTopics(of change: Change) -> [ChangeSummary.Topic]? {
    guard let applied = state?.snapshot.applied, change.index > applied else { return nil }
    if state?.apply(change) != true { state = nil }
    return state?.lastSummary.topics
  }

  private func likelyTopics(of change: Change) -> [ChangeSummary.Topic] {
    likelyEffects(of: change).map(\.topic)
  }

  /// Each topic with the command that has it.
  func likelyEffects(of change: Change) -> [(command: Command, topic: ChangeSummary.Topic)] {
    // A batch that `applyOnce` has skipped has the outcome of the earlier one.
    guard (try? change.outcome.get())?.index == change.index else { return [] }
    var effects: [(command: Command, topic: ChangeSummary.Topic)] = []
    for (place, command) in change.batch.commands.enumerated() {
      guard let outcome = change.outcome.ofCommand(at: place) else { continue }
      let topics = interest.filters.compactMap { command.likelyTopic(for: $0, outcome: outcome) }
      for topic in topics { effects.append((command, topic)) }
    }
    return effects
  }
}

extension Command {
  fileprivate func likelyTopic(
    for filter: ChangeFilter, outcome: CommandOutcome
  ) -> ChangeSummary.Topic? {
    switch filter.subject {
    case .table(let table): return concerns(table, outcome: outcome) ? .table(table) : nil
    case .node(let node):
      let subjects = subjects
      // A transfer does not name the former leader.
      let mayHaveShard = subjects.mayChangeUnnamedNode || subjects.changedShard != nil
      return mayHaveShard || concerns(node) ? .node(node) : nil
    case .database(let id):
      if case .created(let database) = outcome { return .database(database.id) }
      return concerns(DatabaseSubject(ids: [id], name: nil)) ? .database(id) : nil
    case .metadata: return keys.likelyTopic(outcome: outcome)
    }
  }
}

extension CommandKeys {
  fileprivate func likelyTopic(outcome: CommandOutcome) -> ChangeSummary.Topic? {
    switch self {
    case .bookkeeping, .catalog, .reads, .drawsNumbers, .changesIndex, .writes(.renew): nil
    case .writes(.put(let key, let value, _)), .writes(.putExpiring(let key, let value, _, _)):
      .entry(key: key.bytes, value: value, key.database)
    case .writes(.add(let addition)):
      outcome.sum.map { .entry(key: addition.key.bytes, value: $0.json, addition.key.database) }
    case .writes(.expire(let key)):
      outcome == .skipped ? nil : .entry(key: key.bytes, value: nil, key.database)
    case .writes(.deleteRange(let range)):
      .manyEntries(range.database, prefix: range.start.commonPrefix(with: range.end ?? []))
    case .writes(.delete(let key, _)): .entry(key: key.bytes, value: nil, key.database)
    case .writes(.deleteAll(let prefix)): .manyEntries(prefix.database, prefix: prefix.bytes)
    case .dropsDatabase(let id), .undropsDatabase(let id), .purgesDatabase(let id): .manyEntries(id)
    }
  }
}

/// Reads a source that can only give all changes.
final class SiftingReader: PageReader {
  private let source: any ChangeSource
  private let progress: Mutex<(sieve: ChangeSieve, wanted: LogIndex)>

  init(of source: some ChangeSource, for interest: Interest, from index: LogIndex) {
    self.source = source
    progress = Mutex((ChangeSieve(interest), index))
  }

  func next() async throws(ClusterError) -> ChangePage {
    var own = progress.withLock { $0 }
    if let gap = own.sieve.gap { throw gap }
    try await own.sieve.prepare(by: source)
    let page = own.sieve.sift(try await source.changePage(from: own.wanted))
    own.wanted = max(own.wanted, page.through.next)
    progress.withLock { [own] in $0 = own }
    return page
  }
}
