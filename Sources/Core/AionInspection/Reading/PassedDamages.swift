import AionLog
import AionModel

/// The damaged places that a reader has skipped, judged as `verify` does.
struct PassedDamages: Sendable {
  /// Entries may be missing there.
  private(set) var damages: [LogDamage] = []
  /// Places where an old segment lies next to newer ones, and a snapshot includes the entries
  /// between them.
  private(set) var leftovers: [LogDamage] = []
  /// The number of damages before the current segment.
  private var earlier = 0
  /// The last entry of the newest intact snapshot; nil until it is needed, because finding it means
  /// reading snapshots to their end.
  private var newestSnapshot: LogIndex?

  /// Reading ends after so many damaged places.
  private static let most = 1_000

  var isFull: Bool { damages.count >= Self.most }

  mutating func add(_ damage: LogDamage) { damages.append(damage) }

  /// Judges the places since the last segment.
  ///
  /// - Parameter last: The index before the first entry of the next segment.
  mutating func segmentBegins(after last: LogIndex, of data: DataDirectory) {
    defer { earlier = damages.count }
    let new = damages[earlier...]
    guard !new.isEmpty, new.allSatisfy({ $0.finding.isAboutOrder }) else { return }
    let newest = newestSnapshot ?? (try? SnapshotProof.newestWhole(of: data)) ?? .zero
    newestSnapshot = newest
    guard last <= newest else { return }
    leftovers += new
    damages.removeSubrange(earlier...)
  }
}

extension LogDamage.Finding {
  /// Whether segments are intact but do not follow each other.
  fileprivate var isAboutOrder: Bool {
    switch self {
    case .sealMissing, .segmentMissing: true
    default: false
    }
  }
}
