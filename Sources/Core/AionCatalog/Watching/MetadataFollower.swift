package import AionModel

/// Follows one key or a prefix from its present entries on. After a gap it lists them again.
package struct MetadataFollower: Sendable {
  /// Leads to a state that the entries have had, and never to an older one of the same log.
  package enum Update: Sendable {
    case all(OrderedTree<MetadataKey, [UInt8]>)
    case edits([MetadataChange.Edit])
  }

  private let plane: any CommandProposer
  /// Nil if neither the control plane nor one that it wraps has changes.
  private let source: (any ChangeSource)?
  private let query: MetadataQuery
  /// Nil when the entries must be listed.
  private var changes: MetadataChangeStream.Iterator?
  /// The index of the last update.
  package private(set) var reached: LogIndex?
  /// That of `reached`.
  private var era: Era?

  package init(of query: MetadataQuery, on plane: some CommandProposer) {
    self.plane = plane
    source = plane.unwrapped(as: (any ChangeSource).self)
    self.query = query
  }

  /// - Throws: `closed`, `cancelled`. Only the first call throws if the database does not exist or
  ///   the group is away.
  package mutating func next() async throws(ClusterError) -> Update {
    guard let source else {
      throw Refusals.invalidArgument(
        "\(type(of: plane)) has no changes to observe; let it name its wrappedPlane, or conform to "
          + "ChangeSource")
    }
    var isGroupAway = false
    while true {
      if Task.isCancelled { throw .cancelled }
      do throws(ClusterError) {
        // This call waits for a member, and ends when the client is closed.
        if isGroupAway { _ = try await source.changePage(from: 1) }
        isGroupAway = false
        guard let change = try await changes?.next() else {
          return .all(try await list(andWatch: source))
        }
        reached = change.index
        return .edits(change.edits.filter { isFollowed($0.key) })
      } catch {
        changes = nil
        isGroupAway = reached != nil && plane.querySender != nil && error.passesWithTime
        if case .compacted = error { continue }
        guard isGroupAway else { throw error }
      }
    }
  }

  private var presentEra: Era? { plane.unwrapped(as: (any FilteringSource).self)?.era }

  private func isFollowed(_ key: [UInt8]) -> Bool { !query.isExact || key == query.prefix.bytes }

  /// Without their pin, the pages may be of different states. The changes between the oldest and
  /// the newest of those make one state of them.
  private mutating func list(
    andWatch source: any ChangeSource
  ) async throws(ClusterError) -> OrderedTree<MetadataKey, [UInt8]> {
    let prefix = query.prefix
    var entries = OrderedTree<MetadataKey, [UInt8]>()
    if era != presentEra, reached != nil { reached = .zero }
    era = presentEra
    let pages = try await pages()
    for entry in pages.lazy.flatMap(\.entries) where isFollowed(entry.key) {
      entries[MetadataKey(database: prefix.database, bytes: entry.key)] = entry.value
    }
    var through = pages.map(\.index).min() ?? .zero
    let newest = pages.map(\.index).reduce(reached ?? .zero, max)
    // A filtered watch would not say at once that nothing has changed up to there.
    while through < newest, era == presentEra {
      let page = try await appliedPage(from: through.next, of: source)
      for change in page.changes { try apply(change, to: &entries) }
      through = max(through, page.through)
    }
    guard era == presentEra else { throw .otherLog(asked: through.next) }
    reached = through
    let interest = Interest.entries(prefix: prefix.bytes, prefix.database)
    changes = MetadataChangeStream(start: source.cursor(of: interest, at: through.next, in: era))
      .makeAsyncIterator()
    return entries
  }

  /// - Throws: `compacted` after a drop or an undrop, whose keys the change does not name.
  private func apply(
    _ change: Change, to entries: inout OrderedTree<MetadataKey, [UInt8]>
  ) throws(ClusterError) {
    let (prefix, database) = (query.prefix.bytes, query.prefix.database)
    for topic in ChangeSieve(.entries(prefix: prefix, database)).likelyTopics(of: change) {
      if case .entry(let key, let value, database) = topic {
        guard key.starts(with: prefix), isFollowed(key) else { continue }
        entries[MetadataKey(database: database, bytes: key)] = value
      } else if case .manyEntries(database, let deleted) = topic {
        guard !deleted.isEmpty else {
          throw .compacted(asked: change.index, oldest: change.index.next)
        }
        let run = entries.elements(under: MetadataKey(database: database, bytes: deleted))
        guard let first = run.first?.key, let last = run.last?.key else { continue }
        entries.removeAll(in: first...last) { _ in }
      }
    }
  }

  private func appliedPage(
    from index: LogIndex, of source: any ChangeSource
  ) async throws(ClusterError) -> ChangePage {
    guard let sender = plane.querySender else {
      return try await source.changePage(from: index)
    }
    return try await sender.appliedPage(from: index)
  }

  private func pages() async throws(ClusterError) -> [MetadataPage] {
    // A write that is unsettled now comes as a change.
    guard reached != nil else { return try await pages(from: PageSource(plane, for: .nothing)) }
    // Unlike the first listing, a later one needs no leader to confirm a local state.
    let own: PageSource
    if let sender = plane.querySender {
      own = .member(sender)
    } else {
      own = .state(try await plane.snapshot())
    }
    let before = try await own.emptyPage()
    do { return try await pages(from: own) } catch {
      guard case .unknownDatabase = error else { throw error }
      // A dropped database has no keys, and an undrop may bring them back.
      return [before, try await own.emptyPage()]
    }
  }

  private func pages(from source: PageSource) async throws(ClusterError) -> [MetadataPage] {
    guard !query.isExact else { return [try await source.page(for: query)] }
    let ticket = source.takeTicket()
    defer { withExtendedLifetime(ticket) {} }
    var pages: [MetadataPage] = []
    repeat {
      var next = MetadataQuery(prefix: query.prefix, after: pages.last?.next)
      next.pin = ticket?.pin(at: pages.last?.index)
      pages.append(try await source.page(for: next))
    } while pages.last?.next != nil
    return pages
  }
}

extension PageSource {
  /// It has the present index.
  fileprivate func emptyPage() async throws(ClusterError) -> MetadataPage {
    let page = try await page(for: MetadataQuery(key: MetadataKey(database: .cluster, bytes: [])))
    return MetadataPage(entries: [], next: nil, index: page.index)
  }
}

extension ClusterError {
  fileprivate var passesWithTime: Bool {
    if case .unreachable = self { return true }
    return if case .notLeader = self { true } else { false }
  }
}
