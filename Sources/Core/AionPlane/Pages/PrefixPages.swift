package import AionCatalog
package import AionModel

/// The pages of one prefix, all of one state, for a reader that takes its time.
package struct PrefixPages: Sendable {
  /// Keeps a member from dropping the state, until it has no reference.
  private final class Renewal: Sendable {
    private let task: Task<Void, Never>

    init(of pin: StatePin, under prefix: MetadataKey, by sender: any ClusterClient) {
      // Detached, so that it has neither the deadline nor the transaction of the caller.
      task = Task.detached { await sender.renew(pin, under: prefix) }
    }

    deinit { task.cancel() }
  }

  private let source: PageSource
  private let prefix: MetadataKey
  /// Nil after the last page.
  private var query: MetadataQuery?
  private var ticket: PinTickets.Ticket?
  private var renewal: Renewal?

  package init(
    under prefix: MetadataKey, on plane: some CommandProposer
  ) async throws(ClusterError) {
    source = try await PageSource(plane, for: .keys(.prefix(prefix)))
    self.prefix = prefix
    query = MetadataQuery(prefix: prefix)
    ticket = source.takeTicket()
  }

  /// Nil after the last page.
  ///
  /// - Throws: `Refusals.listingChanged`.
  package mutating func next() async throws(ClusterError) -> [MetadataEntry]? {
    guard let asked = query else { return nil }
    renewal = nil
    let page = try await source.page(for: asked, under: ticket?.number)
    query = page.next.map { MetadataQuery(prefix: prefix, after: $0) }
    query?.mark = page.mark
    if query == nil { ticket = nil }
    if case .member(let sender, _) = source, let pin = ticket?.pin(at: page.mark?.readAt) {
      renewal = Renewal(of: pin, under: prefix, by: sender)
    }
    return page.entries
  }

  /// As `next`, for a reader that need not have the entries in an array. A state gives all at once.
  package mutating func nextRun() async throws(ClusterError) -> EntryRun? {
    guard case .state(let state) = source else { return try await next().map(EntryRun.init) }
    guard let asked = query.take() else { return nil }
    try state.requireMetadata(in: prefix.database)
    return EntryRun(of: RangeQuery(MetadataRange(under: prefix).after(asked.after)), in: state)
  }
}
