import AionCatalog
import AionModel
import AionText

/// The entries that one batch of an undo takes back. It records them at the start of its reason:
/// `undo of entries 12 to 40, 44: ticket 812`. A later undo reads them from the log.
///
/// They count only for the keys that the batch writes. So a range may span entries that have
/// nothing to do with those keys.
struct UndoneEntries: Sendable {
  /// Leaves a quarter of `ChangeOrigin.causeLimit` for the user's reason.
  static let lengthLimit = 24 << 10

  private var indexes = RangeSet<UInt64>()
  var reason: String?

  /// - Parameters:
  ///   - entries: In ascending order.
  ///   - others: The entries that no range may span, in ascending order.
  init(_ entries: [LogIndex], apartFrom others: [LogIndex]) {
    var (others, last) = (others[...], LogIndex?.none)
    for entry in entries {
      if others.first.map({ $0 < entry }) == true { last = nil }
      others = others.drop { $0 <= entry }
      indexes.insert(contentsOf: (last ?? entry).rawValue..<entry.rawValue + 1)
      last = entry
    }
  }

  /// Nil for the reason of any other write.
  init?(cause: String?) {
    guard let cause, cause.hasPrefix("undo of entr") else { return nil }
    let halves = cause.split(separator: ": ", maxSplits: 1, omittingEmptySubsequences: false)
    let start = cause.hasPrefix("undo of entry ") ? "undo of entry " : "undo of entries "
    for range in halves[0].dropFirst(start.count).split(separator: ", ") {
      let ends = range.split(separator: " to ", maxSplits: 1).map { UInt64($0) }
      guard let first = ends.first ?? nil, let last = ends.last ?? nil, first <= last, last < .max
      else { return nil }
      indexes.insert(contentsOf: first..<last + 1)
    }
    guard !indexes.isEmpty else { return nil }
    reason = halves.dropFirst().first.map(String.init)
  }

  var first: LogIndex { LogIndex(indexes.ranges.first?.lowerBound ?? 0) }

  func contains(_ index: LogIndex) -> Bool { indexes.contains(index.rawValue) }

  var cause: String { words(of: Array(indexes.ranges)) }

  /// With only the first and the last of many ranges.
  var briefCause: String {
    guard indexes.ranges.count > 4, let last = indexes.ranges.last else { return cause }
    return "undo of some entries from \(first) to \(last.upperBound - 1)" + suffix
  }

  private var suffix: String { reason.map { ": \($0)" } ?? "" }

  private func words(of ranges: [Range<UInt64>]) -> String {
    let parts = ranges.map { "\($0.lowerBound)" + ($0.count > 1 ? " to \($0.upperBound - 1)" : "") }
    let noun = ranges.count == 1 && ranges[0].count == 1 ? "entry" : "entries"
    return "undo of \(noun) \(parts.joined(separator: ", "))" + suffix
  }
}

extension ChangeOrigin {
  /// For a listing that repeats the reason for each key.
  var briefCause: String? { cause.map { UndoneEntries(cause: $0)?.briefCause ?? $0 } }
}
