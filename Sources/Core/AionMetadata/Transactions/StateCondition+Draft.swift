import AionModel
import AionPlane

extension ClusterError {
  /// The conflict of an attempt that has read the catalog through the control plane.
  static let catalogChanged = Refusals.conditionFailed("the catalog is unchanged")
}

extension StateCondition {
  /// The same condition, in the form that a store with `maximumFeatureLevel` 5 knows, too.
  var onPrefixIfPossible: StateCondition {
    guard case .range(let range, let count, let highest?) = fact,
      case let prefix = MetadataKey(database: range.database, bytes: range.start),
      (try? prefix.check(as: "prefix")) != nil, range == MetadataRange(under: prefix)
    else { return self }
    return StateCondition(.prefix(prefix, count: count, highest: highest))
  }

  /// Its bytes if it is about an index, and else 0.
  var lengthOfRows: Int {
    if case .rows = fact { CommandBatch(.check(self)).encoded().count } else { 0 }
  }

  /// One condition for two listings of one state, if they adjoin or one is part of the other.
  func joined(with other: StateCondition) -> StateCondition? {
    guard case .range(let first, let count, let highest?) = fact,
      case .range(let second, let otherCount, let otherHighest?) = other.fact,
      first.database == second.database
    else { return nil }
    if first.contains(second) { return self }
    if second.contains(first) { return other }
    guard first.end == second.start || second.end == first.start else { return nil }
    return StateCondition(
      .range(first.spanning(second), count: count + otherCount, highest: max(highest, otherHighest))
    )
  }
}
