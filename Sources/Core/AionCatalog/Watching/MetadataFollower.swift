package import AionModel

/// Follows one key or a prefix from its present entries on. After a gap it lists them again.
package struct MetadataFollower: Sendable {
  /// A value, and the index of its write.
  package struct Written: Equatable, Sendable {
    package let value: [UInt8]
    let index: LogIndex
  }

  package typealias Entries = OrderedTree<MetadataKey, Written>

  /// Leads to a state that the entries have had, and never to an older one of the same log.
  package enum Update: Sendable {
    case all(Entries)
    case edits([MetadataChange.Edit], at: LogIndex)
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
        if isGroupAway { try await waitForMember(of: source) }
        isGroupAway = false
        guard let change = try await changes?.next() else {
          return .all(try await list(andWatch: source))
        }
        reached = change.index
        return .edits(change.edits.filter { isFollowed($0.key) }, at: change.index)
      } catch {
        changes = nil
        isGroupAway = reached != nil && plane.querySender != nil && error.passesWithTime
        if case .compacted = error { continue }
        guard isGroupAway else { throw error }
      }
    }
  }

  /// It ends when the client is closed.
  private func waitForMember(of source: any ChangeSource) async throws(ClusterError) {
    do { _ = try await source.changePage(from: 1) } catch {
      // Only a member can have said that this client may not read all changes.
      guard error.isForbidden else { throw error }
    }
  }

  private var interest: Interest { .entries(prefix: query.prefix.bytes, query.prefix.database) }

  private var presentEra: Era? { plane.unwrapped(as: (any FilteringSource).self)?.era }

  private func isFollowed(_ key: [UInt8]) -> Bool { !query.isExact || key == query.prefix.bytes }

  /// Without their pin, the pages may be of different states. The changes between the oldest and
  /// the newest of those make one state of them.
  private mutating func list(
    andWatch source: any ChangeSource
  ) async throws(ClusterError) -> Entries {
    let prefix = query.prefix
    var entries = Entries()
    if era != presentEra, reached != nil { reached = .zero }
    era = presentEra
    let pages = try await pages()
    for entry in pages.lazy.flatMap(\.entries) where isFollowed(entry.key) {
      entries.set(entry.key, in: prefix.database, to: entry.value, at: entry.index)
    }
    var through = pages.map(\.index).min() ?? .zero
    let newest = pages.map(\.index).reduce(reached ?? .zero, max)
    while through < newest, era == presentEra {
      let page = try await appliedPage(from: through.next, of: source)
      for change in page.changes { try apply(change, to: &entries) }
      for change in page.entries {
        for edit in change.edits where isFollowed(edit.key) {
          entries.set(edit.key, in: prefix.database, to: edit.value, at: change.index)
        }
      }
      through = max(through, page.through)
    }
    guard era == presentEra else { throw .otherLog(asked: through.next) }
    reached = through
    changes = MetadataChangeStream(start: source.cursor(of: interest, at: through.next, in: era))
      .makeAsyncIterator()
    return entries
  }

  /// - Throws: `compacted` after a drop or an undrop, whose keys the change does not name.
  private func apply(
    _ change: Change, to entries: inout Entries
  ) throws(ClusterError) {
    let (prefix, database) = (query.prefix.bytes, query.prefix.database)
    for topic in ChangeSieve(interest).likelyTopics(of: change) {
      if case .entry(let key, let value, database) = topic {
        guard key.starts(with: prefix), isFollowed(key) else { continue }
        entries.set(key, in: database, to: value, at: change.index)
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
    // A filtered watch takes a second to say that nothing has changed, so it is the second choice.
    do { return try await sender.appliedPage(of: .everything, from: index) } catch {
      guard error.isForbidden else { throw error }
      return try await sender.appliedPage(of: interest, from: index)
    }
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
    let before = try await own.emptyPage(at: query.prefix.bytes)
    do { return try await pages(from: own) } catch {
      guard case .unknownDatabase = error else { throw error }
      // A dropped database has no keys, and an undrop may bring them back.
      return [before, try await own.emptyPage(at: query.prefix.bytes)]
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

extension MetadataFollower.Entries {
  /// - Parameter value: Nil deletes the key.
  package mutating func set(
    _ key: [UInt8], in database: DatabaseID, to value: [UInt8]?, at index: LogIndex
  ) {
    self[MetadataKey(database: database, bytes: key)] = value.map {
      MetadataFollower.Written(value: $0, index: index)
    }
  }
}

extension PageSource {
  /// It has the present index.
  ///
  /// - Parameter key: Any key that the client may read.
  fileprivate func emptyPage(at key: [UInt8]) async throws(ClusterError) -> MetadataPage {
    let page = try await page(for: MetadataQuery(key: MetadataKey(database: .cluster, bytes: key)))
    return MetadataPage(entries: [], next: nil, index: page.index)
  }
}

extension ClusterError {
  /// Whether the client's role does not allow the call.
  package var isForbidden: Bool { sqlState == "42501" }

  fileprivate var passesWithTime: Bool {
    if case .unreachable = self { return true }
    return if case .notLeader = self { true } else { false }
  }
}
