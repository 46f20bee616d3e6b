package import AionCatalog
import AionModel

extension Turn {
  /// What a transaction wants to stay as it is during its turn, and what it will change.
  ///
  /// Two turns wait for each other if they claim the same key, or both the catalog, or if one
  /// writes into a range of the other. So the taker of a queue holds up no appender.
  package struct Claims {
    /// Each range is compared with the writes of the other turns, under a lock.
    private static var mostRanges: Int { 16 }

    let keys: [MetadataKey]
    private(set) var ranges: [MetadataRange]
    /// Names, and the next ids.
    let hasCatalog: Bool
    /// Before the closure runs, those of the last attempt.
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

    /// An attempt that a conflict has cut short has not written yet what it has read.
    func isOutdated(by other: Claims) -> Bool {
      ranges.contains { other.writes.touches($0) || other.keys.contains(where: $0.contains) }
    }

    func includes(_ other: Claims) -> Bool {
      Set(other.keys).isSubset(of: keys) && (hasCatalog || !other.hasCatalog)
        && other.ranges.allSatisfy { wanted in ranges.contains { $0.contains(wanted) } }
    }
  }
}
