import AionModel
import AionPlane
import AionRPC
import NIOHTTP1

/// Some records of a list.
struct ListPage<Record: Sendable>: Sendable {
  var items: [Record]
  var next: String?
  var index: LogIndex
}

/// What one request lists.
struct Scan<Key: Sendable, Record: Sendable>: Sendable {
  /// In order. Those that are nil do not pass the filters.
  typealias Candidates =
    @Sendable (ClusterSnapshot, _ after: Key?) throws -> any Sequence<(Key, Record?)>

  let candidates: Candidates
  /// What is left to list behind `last`, or for nil at the beginning of this page.
  let rest: @Sendable (_ after: Key?, _ last: Key?) throws -> any ListedRange
  /// The mark of the page before. It comes with `after`, unless the list is reversed.
  var mark: @Sendable (_ after: Position<Key>?) -> ListingMark? = { $0?.mark }
  /// The keys that all pages from here on may show.
  var keys: @Sendable (_ after: Key?) -> VisibleKeys = { _ in .none }

  /// A page ends after `limit` records, after 4 MiB of their values, or after 100,000 candidates.
  /// The last limit bounds the work of a filter that matches little; such a page may be empty.
  fileprivate func page(
    of state: ClusterSnapshot, after: Position<Key>?, limit: Int, key: Form<Position<Key>>,
    weight: (Record) -> Int
  ) throws -> ListPage<Found<Record>> {
    let previous = mark(after)
    try previous?.check(rest(after?.key, nil), in: state)
    var page = ListPage<Found<Record>>(items: [], index: previous?.index ?? state.applied)
    let origin = Found(record: (), state: state)
    var last = Key?.none
    var seen = 0
    var length = 0
    for (own, record) in try candidates(state, after?.key) {
      guard page.items.count < limit, seen < 100_000, length < 4 << 20 else {
        let mark = ListingMark(after: previous, rest: try rest(after?.key, last), in: state)
        page.next = last.flatMap { key.text(of: Position(key: $0, mark: mark)) }
        break
      }
      // The last candidate, not the last match, so that the next page does not scan these again.
      last = own
      seen = seen + 1
      length = length + (record.map(weight) ?? 0)
      if let record { page.items.append(origin.with(record)) }
    }
    return page
  }
}

extension Scan {
  init(_ range: CatalogRange, _ candidates: @escaping Candidates) {
    self.init(candidates: candidates, rest: { _, _ in range })
  }
}

extension Route {
  /// A list in pages, which all show one state.
  ///
  /// - Parameters:
  ///   - noun: What it lists, if that is not `name` in small letters.
  ///   - takesPlainKey: Whether `after` may be a key that no page has given.
  static func list<Key: Sendable, Record>(
    _ path: String, _ name: String, _ key: Form<Key>, _ form: Form<Found<Record>>,
    noun: String? = nil, isReversible: Bool = false, takesPlainKey: Bool = true,
    weight: @escaping @Sendable (Record) -> Int = { _ in 0 },
    scan: @escaping @Sendable (Fields) throws -> Scan<Key, Record>
  ) -> Route {
    let bound = isReversible ? "after, or as before if reversed" : "after"
    let page = Form<ListPage<Found<Record>>>.shape("\(name)Page") {
      Property("items", .list(of: form)) { $0.items }
      Property(
        maybe: "next", .text,
        "Pass it as \(bound), even if this page is empty; none on the last page."
      ) { $0.next }
      Property("index", .id, "Of the state. Changes after it begin at the next one.") { $0.index }
    }
    let position = key.position
    let summary = "List the \(noun ?? name.lowercased())."
    return Route(.GET, path, "list\(name)", summary, answer: page) { fields in
      let scan = try scan(fields)
      let after = try fields.take(
        "after", position,
        "The next of the page before; after 410, list again."
          + (takesPlainKey ? " Or a plain key." : ""))
      let limit =
        try fields.take("limit", .count(1...APILimits.longestPage), "100 by default.") ?? 100
      let freshness = try fields.freshness()
      let pins = try fields.take("pin", .flag, "false: keep no state for further pages.") ?? true
      let wanted: LogIndex? = try fields.take(
        "at", .id, "The index of a listing that is under way. 410 if its state is not kept here.")
      let mark = scan.mark(after)
      if let mark, let wanted, wanted != mark.index {
        throw Problem.invalid("\"at\" is \(wanted), and this listing shows index \(mark.index)")
      }
      return { call in
        guard takesPlainKey || after == nil || after?.mark != nil else {
          throw Problem.invalid("\"after\" must be the next of the page before")
        }
        let state = try await call.state(
          continuing: mark, orAt: wanted, freshness, showing: scan.keys(after?.key))
        // JSON has each value twice, and a few hundred bytes around it.
        let page = try await call.inTurn(length: {
          $0.items.reduce(0) { $0 + 2 * weight($1.record) + 256 }
        }) {
          try scan.page(of: state, after: after, limit: limit, key: position, weight: weight)
        }
        if pins {
          call.pins.keep(
            state, forList: path, after: mark?.readAt ?? wanted, isFinished: page.next == nil)
        }
        // Other requests go first. Long ones then wait for the budget, and not in front of short
        // ones.
        if call.share.isHeld { await Task.yield() }
        return page
      }
    }
  }
}

extension Call {
  fileprivate var pins: PinnedStates.Account { source.pins.account(of: client.origin) }

  /// The state for a page. If it is not that of the mark, the page has to check its range.
  ///
  /// - Throws: 410 if only an index is given, and its state is neither kept nor the present one.
  fileprivate func state(
    continuing mark: ListingMark?, orAt index: LogIndex?, _ freshness: Freshness,
    showing keys: VisibleKeys
  ) async throws -> ClusterSnapshot {
    if let kept = (mark?.readAt ?? index).flatMap(pins.state(at:)) { return kept }
    guard mark == nil, let index else {
      return try await state(freshness, showing: mark == nil ? keys : .none)
    }
    let present = try await state(.local(atLeast: .zero))
    guard present.applied == index else { throw Refusals.listingChanged(index) }
    return present
  }
}

extension PinnedStates.Account {
  /// A client's listings of one list at one index share a ticket, so that `next` needs none.
  ///
  /// - Parameter previous: The index of the state that gave the page before; nil on the first page.
  func keep(
    _ state: ClusterSnapshot, forList name: String, after previous: LogIndex?, isFinished: Bool
  ) {
    guard previous != nil || !isFinished else { return }
    let ticket = TableRouting.hash(of: Array(name.utf8)) &+ state.applied.rawValue
    keep(state, for: StatePin(ticket: ticket, index: previous), isFinished: isFinished)
  }
}
