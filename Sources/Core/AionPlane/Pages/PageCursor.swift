package import AionCatalog
package import AionModel

/// Fetches the pages of one listing, so that they all show one state.
///
/// A state in this process is a value, and needs nothing more. A member *pins* the state of the
/// first page under the cursor's ticket, and answers the next pages from it. It may lose that pin,
/// or the client may move to another member. So each query also carries the `ListingMark` of the
/// page before, by which any later state can answer if the rest of the range is unchanged.
package struct PageCursor: Sendable {
  /// Keeps a member from dropping the state, until it has no reference.
  private final class Renewal: Sendable {
    private let task: Task<Void, Never>

    init(of pin: StatePin, under prefix: MetadataKey, by client: any ClusterClient) {
      // Detached, so that it has neither the deadline nor the transaction of the caller.
      task = Task.detached { await client.renew(pin, under: prefix) }
    }

    deinit { task.cancel() }
  }

  private let source: PageSource
  /// Whether a page may be of a later state, for a reader that also has the changes since.
  private let allowsLaterStates: Bool
  private var mark: ListingMark?
  /// Nil if an earlier call has taken the ticket.
  private var ticket: PinTickets.Ticket?
  private var ticketNumber: UInt64?
  private var renewal: Renewal?

  /// - Parameter position: Where an earlier call has stopped.
  package init(
    over source: PageSource, after position: PagePosition? = nil, allowsLaterStates: Bool = false
  ) {
    self.source = source
    self.allowsLaterStates = allowsLaterStates
    mark = position?.mark
    ticket = position?.ticket == nil ? source.takeTicket() : nil
    ticketNumber = position?.ticket ?? ticket?.number
  }

  /// - Parameter query: For the keys behind the last page. The first may have a mark of its own.
  /// - Throws: `Refusals.listingChanged`.
  package mutating func page(
    for query: some PagedKeys
  ) async throws(ClusterError) -> MetadataPage {
    renewal = nil
    var query = query
    if !allowsLaterStates, let mark { query.mark = mark }
    query.pin = ticketNumber.map { StatePin(ticket: $0, index: (mark ?? query.mark)?.readAt) }
    let page = try await source.answer(to: query)
    // Without a mark, the next page could be of any state.
    guard page.next == nil || page.mark != nil else { throw .lacking("the mark of a page") }
    mark = page.mark
    if page.next == nil { ticket = nil }
    return page
  }

  /// Keeps the state pinned until the next page, for a reader that takes its time.
  ///
  /// - Parameter prefix: One that the client may read.
  package mutating func keepPinned(under prefix: MetadataKey) {
    guard case .member(let client, _) = source, let pin = ticket?.pin(at: mark?.readAt) else {
      return
    }
    renewal = Renewal(of: pin, under: prefix, by: client)
  }

  /// Leaves the pin to a later call, which passes this number in its position.
  consuming func suspend() -> UInt64? {
    ticket?.retire()
    return ticketNumber
  }
}

/// A query whose answer is one page of a listing of keys.
package protocol PagedKeys: StateQuery where Answer == MetadataPage {
  var mark: ListingMark? { get set }
  var pin: StatePin? { get set }
}

extension MetadataQuery: PagedKeys {}
extension RangeQuery: PagedKeys {}
