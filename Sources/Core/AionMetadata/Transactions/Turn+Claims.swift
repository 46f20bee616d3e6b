package import AionCatalog
import AionModel

extension Turn {
  /// What a transaction wants to stay as it is during its turn, and what it will change.
  ///
  /// A turn waits for an earlier one in three cases: both claim the same key, both claim the
  /// catalog, or one writes into a range that the other has listed. For example, a worker that
  /// takes the first job of a queue has listed only up to that job. A task that appends a job
  /// writes beyond that range, and does not wait.
  package struct Claims {
    /// Above this number, the ranges of a database are merged into one. Each range is compared with
    /// the writes of all other turns while a lock is held, so there must be few.
    private static var mostRanges: Int { 16 }

    let keys: [MetadataKey]
    private(set) var ranges: [MetadataRange]
    /// Whether the transaction depends on the catalog: on the names of databases or tables, or on
    /// the next id that it gives out.
    let hasCatalog: Bool
    /// The writes of the transaction. If the turn is taken before the closure runs again, these are
    /// the writes of the previous attempt.
    private let writes: OwnWrites

    package init(
      keys: [MetadataKey], ranges: [MetadataRange], hasCatalog: Bool, writes: OwnWrites
    ) {
      self.keys = keys
      self.ranges = ranges.count <= Self.mostRanges ? ranges : Self.spans(of: ranges)
      self.hasCatalog = hasCatalog
      self.writes = writes
    }

    /// One range for each database.
    private static func spans(of ranges: [MetadataRange]) -> [MetadataRange] {
      Array(Dictionary(ranges.map { ($0.database, $0) }) { $0.spanning($1) }.values)
    }

    var withoutUnwrittenRanges: Claims {
      var fewer = self
      fewer.ranges = ranges.filter(writes.touches)
      return fewer
    }

    /// Whether the other transaction may write into one of these ranges. The keys that it has only
    /// read count too, because a conflict may have ended its attempt before it could write them.
    func isOutdated(by other: Claims) -> Bool {
      ranges.contains { other.writes.touches($0) || other.keys.contains(where: $0.contains) }
    }

    func includes(_ other: Claims) -> Bool {
      Set(other.keys).isSubset(of: keys) && (hasCatalog || !other.hasCatalog)
        && other.ranges.allSatisfy { wanted in ranges.contains { $0.contains(wanted) } }
    }
  }
}
