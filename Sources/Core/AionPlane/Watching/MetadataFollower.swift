package import AionCatalog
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
  package enum Step<Store: ListingStore>: Sendable {
    case all(Store)
    case edits([MetadataChange.Edit], at: LogIndex)
  }

  package typealias Update = Step<Entries>

  private let plane: any CommandProposer
  /// Nil if neither the control plane nor one that it wraps has changes.
  private let source: (any ChangeSource)?
  private let query: MetadataQuery
  /// Nil when the entries must be listed.
  private var changes: MetadataChangeStream.Iterator?
  /// The index of the last update.
  package private(set) var reached: LogIndex?
  /// The era of the log that the index `reached` belongs to.
  private var era: Era?

  package init(of query: MetadataQuery, on plane: some CommandProposer) {
    self.plane = plane
    source = plane.changeSource
    var query = query
    query.overdueRule = .shown
    self.query = query
  }

  /// - Throws: `closed`, `cancelled`. Only the first call throws if the database does not exist,
  ///   the group is away, or the changes beside the listing are lost again and again.
  package mutating func next() async throws(ClusterError) -> Update {
    try await next(listingInto: Entries.self)
  }

  package mutating func next<Store>(
    listingInto _: Store.Type
  ) async throws(ClusterError) -> Step<Store> {
    let source = try requireSource()
    var attempts = 0
    var isGroupAway = false
    while true {
      if Task.isCancelled { throw .cancelled }
      do throws(ClusterError) {
        if isGroupAway { try await waitForMember(of: source) }
        isGroupAway = false
        guard let change = try await changes?.next() else {
          var store = Store()
          store.finish(with: try await listOnce(into: &store))
          return .all(store)
        }
        // The watch of a listing may be behind the state that the listing has ended with.
        guard change.index > reached ?? .zero else { continue }
        reached = change.index
        return .edits(change.edits.filter { isFollowed($0.key) }, at: change.index)
      } catch {
        changes = nil
        isGroupAway = reached != nil && plane._parts.querySender != nil && error.isTemporary
        if try mayListAgain(after: error, &attempts) { continue }
        guard isGroupAway else { throw error }
      }
    }
  }

  /// Lists the entries once. Entries written during the listing have their expiries, too.
  package mutating func list<Store: ListingStore>(
    into _: Store.Type
  ) async throws(ClusterError) -> Store {
    var attempts = 0
    while true {
      var store = Store()
      let before = reached
      do throws(ClusterError) {
        var changes = try await listOnce(into: &store)
        try await addExpiries(to: &changes)
        reached = changes.through
        store.finish(with: changes)
        return store
      } catch {
        reached = before
        guard try mayListAgain(after: error, &attempts) else { throw error }
      }
    }
  }

  private func mayListAgain(
    after error: ClusterError, _ attempts: inout Int
  ) throws(ClusterError) -> Bool {
    guard case .compacted = error else { return false }
    attempts += 1
    guard reached == nil, attempts >= PageSource.attempts else { return true }
    throw .other(
      sqlState: error.sqlState,
      message: "the keys were listed \(attempts) times, and each time the changes beside the pages "
        + "were lost; use a faster link or a longer prefix, or try again when fewer keys change")
  }

  private func requireSource() throws(ClusterError) -> any ChangeSource {
    if let source { return source }
    throw Refusals.invalidArgument(
      "\(type(of: plane)) has no changes to observe; let it name its wrappedPlane, or conform to "
        + "ChangeSource")
  }

  /// It ends when the client is closed.
  private func waitForMember(of source: any ChangeSource) async throws(ClusterError) {
    do { _ = try await source.changePage(from: 1) } catch {
      // Only a member can have said that this client may not read all changes.
      guard error.isForbidden else { throw error }
    }
  }

  private var interest: Interest { .entries(prefix: query.prefix.bytes, query.prefix.database) }

  private var presentEra: Era { plane.presentEra }

  private func isFollowed(_ key: [UInt8]) -> Bool { !query.isExact || key == query.prefix.bytes }

  /// Without their pin, the pages may be of different states. The changes up to the newest of those
  /// make one state of them.
  private mutating func listOnce(
    into store: inout some ListingStore
  ) async throws(ClusterError) -> ListingChanges {
    let source = try requireSource()
    if era != presentEra, reached != nil { reached = .zero }
    era = presentEra
    let listed = try await pages(beside: source) { page throws(ClusterError) in try store.add(page)
    }
    let collected = listed.watch?.stopCollecting()
    var since = collected?.changes ?? listed.changes
    while since.through < max(listed.newest, reached ?? .zero), era == presentEra {
      try since.add(try await appliedPage(from: since.through.next, of: source))
    }
    guard era == presentEra else { throw .otherLog(asked: since.through.next) }
    reached = since.through
    if query.isExact { since.keepOnlyEditOfPrefix() }
    var cursor = source.cursor(of: interest, at: since.through.next, in: era)
    if let watch = listed.watch, collected?.hasFailed == false { cursor.goOn(with: watch) }
    changes = MetadataChangeStream(start: cursor).makeAsyncIterator()
    return since
  }

  private func appliedPage(
    from index: LogIndex, of source: any ChangeSource
  ) async throws(ClusterError) -> ChangePage {
    guard let sender = plane._parts.querySender else {
      return try await source.changePage(from: index)
    }
    // A filtered watch takes a second to say that nothing has changed, so it is the second choice.
    do { return try await sender.appliedPage(of: .everything, from: index) } catch {
      guard error.isForbidden else { throw error }
      return try await sender.appliedPage(of: interest, from: index)
    }
  }

  /// The pages of one listing have been read.
  private struct Listed {
    /// As of the first page.
    var changes: ListingChanges
    var newest: LogIndex
    /// Nil if there was one page.
    var watch: ListingWatch?
  }

  private func pages(
    beside changes: any ChangeSource, _ add: ([MetadataEntry]) throws(ClusterError) -> Void
  ) async throws(ClusterError) -> Listed {
    // A write that is unsettled now comes as a change.
    guard reached != nil else {
      return try await pages(from: PageSource(plane, for: .nothing), beside: changes, add)
    }
    // Unlike the first listing, a later one needs no leader to confirm a local state.
    let own: PageSource
    if let sender = plane._parts.querySender {
      own = .member(sender)
    } else {
      own = .state(try await plane.snapshot())
    }
    let before = try await own.presentIndex(by: query.prefix.bytes)
    do { return try await pages(from: own, beside: changes, add) } catch {
      guard case .unknownDatabase = error else { throw error }
      // A dropped database has no keys, and an undrop may bring them back.
      var none = ListingChanges(under: query.prefix, after: before)
      none.deleteAll(under: query.prefix.bytes)
      return Listed(changes: none, newest: try await own.presentIndex(by: query.prefix.bytes))
    }
  }

  private func pages(
    from source: PageSource, beside changes: any ChangeSource,
    _ add: ([MetadataEntry]) throws(ClusterError) -> Void
  ) async throws(ClusterError) -> Listed {
    var cursor = PageCursor(over: source, allowsLaterStates: true)
    var page = try await query.isExact ? source.answer(to: query) : cursor.page(for: query)
    let start = page.index
    var listed = Listed(changes: ListingChanges(under: query.prefix, after: start), newest: start)
    if page.next != nil {
      let reader = changes.cursor(of: interest, at: start.next, in: era).makeReader()
      listed.watch = ListingWatch(reader, into: listed.changes)
    }
    try add(page.entries)
    while let key = page.next {
      if Task.isCancelled { throw .cancelled }
      var next = MetadataQuery(prefix: query.prefix, after: key)
      next.overdueRule = .shown
      page = try await cursor.page(for: next)
      guard page.index >= start else { throw .otherLog(asked: start) }
      listed.newest = max(listed.newest, page.index)
      try add(page.entries)
    }
    return listed
  }
}

// MARK: - Expiries

extension MetadataFollower {
  /// A round fails only if the member loses its pin, and a key is written again meanwhile.
  private static let roundsForExpiries = 5
  /// A request with so many of the longest keys stays well within a frame.
  private static let keysPerRead = 1_024

  /// Reads the expiries of the keys that were written beside the pages.
  ///
  /// A busy key has been written again by now, and its present expiry may not be that of the value
  /// in `changes`. So a round pins the present state, follows the changes up to exactly that state,
  /// and reads the written keys from it.
  ///
  /// - Throws: `compacted` if the entries must be listed again.
  private func addExpiries(to changes: inout ListingChanges) async throws(ClusterError) {
    for _ in 0..<Self.roundsForExpiries where !changes.keysOfUnknownExpiry.isEmpty {
      let source = try await PageSource(plane, for: .nothing)
      let ticket = source.takeTicket()
      defer { withExtendedLifetime(ticket) {} }
      var read = CheckedRead()
      read.overdueRule = .shown
      read.pin = ticket?.pin(at: nil)
      let present = try await source.answer(to: read)
      guard present.level >= .expiresKeys else { return }
      try await advance(&changes, through: present.page.index)
      read.pin = ticket?.pin(at: present.page.index)
      var keys = changes.keysOfUnknownExpiry[...]
      while !keys.isEmpty {
        read.subject = .keys(Array(keys.prefix(Self.keysPerRead)), in: query.prefix.database)
        let answer = try await source.answer(to: read)
        guard let count = answer.counts.first, count > 0 else { break }
        changes.takeExpiries(of: answer.page.entries)
        keys = keys.dropFirst(count)
      }
      guard era == presentEra else { throw .otherLog(asked: changes.through.next) }
    }
    guard changes.keysOfUnknownExpiry.isEmpty else {
      throw .compacted(asked: changes.through, oldest: changes.through.next)
    }
  }

  private func advance(
    _ changes: inout ListingChanges, through last: LogIndex
  ) async throws(ClusterError) {
    while changes.through < last, era == presentEra {
      var page = try await appliedPage(from: changes.through.next, of: requireSource())
      page.changes.removeAll { $0.index > last }
      page.entries.removeAll { $0.index > last }
      page.through = min(page.through, last)
      try changes.add(page)
    }
  }
}

/// Keeps the entries of a listing, in memory or elsewhere.
package protocol ListingStore: Sendable {
  init()
  /// Gets the pages in order.
  mutating func add(_ page: [MetadataEntry]) throws(ClusterError)
  /// Gets the changes that make one state of the pages.
  mutating func finish(with changes: ListingChanges)
}

extension MetadataFollower.Entries: ListingStore {
  package mutating func add(_ page: [MetadataEntry]) {
    for entry in page { set(entry.key, in: entry.database, to: entry.value, at: entry.index) }
  }

  package mutating func finish(with changes: ListingChanges) { changes.apply(to: &self) }

  package mutating func apply(_ update: MetadataFollower.Update, in database: DatabaseID) {
    switch update {
    case .all(let listed): self = listed
    case .edits(let edits, let index):
      for edit in edits { set(edit.key, in: database, to: edit.value, at: index) }
    }
  }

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
  /// - Parameter key: Any key that the client may read.
  fileprivate func presentIndex(by key: [UInt8]) async throws(ClusterError) -> LogIndex {
    var query = MetadataQuery(key: MetadataKey(database: .cluster, bytes: key))
    query.overdueRule = .shown
    return try await answer(to: query).index
  }
}
