import AionCatalog
import AionModel

/// The entries of a range, as the candidates of a `Scan`.
///
/// It reads them from the state in runs, which costs less than a step through the tree for each.
/// The runs begin short and grow, so that a short page reads little more than it shows.
struct EntryCandidates: Sequence, IteratorProtocol {
  private static let firstRun = 8
  private static let longestRun = 128

  private let state: ClusterSnapshot
  /// Nil after the last run.
  private var query: RangeQuery?
  private var run: ArraySlice<MetadataEntry> = []

  init(of state: ClusterSnapshot, in range: MetadataRange, isReversed: Bool) {
    self.state = state
    query = RangeQuery(range, isReversed: isReversed, limit: Self.firstRun)
  }

  mutating func next() -> ([UInt8], MetadataEntry?)? {
    if run.isEmpty { readRun() }
    guard let entry = run.popFirst() else { return nil }
    return (entry.key, entry)
  }

  private mutating func readRun() {
    guard var rest = query.take() else { return }
    let page = state.page(of: rest)
    run = page.entries[...]
    guard let last = page.next else { return }
    rest.range = rest.isReversed ? rest.range.before(last) : rest.range.after(last)
    rest.limit = Swift.min(2 * rest.limit, Self.longestRun)
    query = rest
  }
}
