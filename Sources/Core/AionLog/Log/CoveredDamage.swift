import AionModel
import AionRaft

/// Damage in the log before the end of the newest snapshot. The snapshot has the entries that are
/// missing there.
///
/// Reading continues after such damage. Nothing is lost if a later record states its index, at most
/// one after the snapshot, and the term and vote that the member had reached.
struct CoveredDamage {
  /// The index of the last entry that the snapshot includes.
  let covered: LogIndex
  private(set) var passed: [LogDamage] = []
  /// The first damage after which index, term and vote are not known yet.
  private var open: LogDamage?

  init(to covered: LogIndex) { self.covered = covered }

  /// Whether reading may continue after `damage`.
  func mayPass(_ damage: LogDamage) -> Bool {
    damage.finding.isLoss && damage.after < covered && passed.count < 64
  }

  mutating func pass(_ damage: LogDamage) {
    passed.append(damage)
    open = open ?? damage
  }

  /// - Throws: The damage, if entries after the snapshot are missing there.
  mutating func accept(_ event: LogEvent) throws(LogFault) {
    guard let open else { return }
    let (first, isHardStateKnown): (LogIndex, Bool)
    switch event {
    // A damaged segment header is replaced by a made-up one, which states no term.
    case .segment(_, let header):
      (first, isHardStateKnown) = (header.base.index.next, header.hardState.term > .zero)
    case .batch(let header, let batch):
      (first, isHardStateKnown) = (header.firstIndex, batch.hardState != nil)
    case .seal, .segmentEnd, .torn: return
    }
    guard first <= covered.next else { throw .damaged(open) }
    if isHardStateKnown { self.open = nil }
  }

  /// - Throws: The first damage that no later record has made up for.
  func finish() throws(LogFault) {
    if let open { throw .damaged(open) }
  }
}
