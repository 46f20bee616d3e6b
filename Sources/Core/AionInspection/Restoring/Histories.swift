import AionCatalog
import AionCluster
package import AionModel

/// Finds the saved state that has the writes of all others.
///
/// Neither the clock nor the index tells that. A group that was emptied by mistake has the latest
/// backup, and a directory that was rolled back from entry 500 soon reaches 600. So one state
/// counts as newer than another only on evidence that it descends from it: its log reproduces the
/// other's digest, both are of one founding, or it was restored from the other. Without such
/// evidence the histories may differ, and a person has to choose.
package struct Histories {
  private let states: [SavedState]
  private let origins: [ClusterID: SavedState]
  private let digest: (SavedState, LogIndex) -> String?

  /// - Parameters:
  ///   - origins: The state that each restored cluster began with, as far as that is known.
  ///   - digest: The digest of a directory's state at an index; nil if its log no longer has it.
  package init(
    of states: [SavedState], origins: [ClusterID: SavedState],
    digest: @escaping (SavedState, LogIndex) -> String?
  ) {
    self.states = states
    self.origins = origins
    self.digest = digest
  }

  /// Nil if the histories may differ. Among equals a directory is better, because it can tell
  /// whether writes are missing.
  package var newest: SavedState? {
    func rank(_ state: SavedState) -> (LogIndex, Int, Int) {
      (state.index, state.member == nil ? 0 : 1, state.isNamed ? 1 : 0)
    }
    return states.sorted { rank($0) > rank($1) }.first { missed(by: $0).isEmpty }
  }

  /// The state that would be the newest without some files of `snapshot save`, if those are only
  /// older. They name no bootstrap, so nothing proves that once the log has moved on.
  package var newestButForSavedFiles: SavedState? {
    guard let last = states.max(by: { $0.index < $1.index }), let time = last.time else {
      return nil
    }
    let isOnlyOlder = missed(by: last).allSatisfy { old in
      old.member == nil && old.foundings.isEmpty && old.cluster == last.cluster
        && old.index < last.index && old.time.map { $0 <= time } == true
        && (last.member == nil || digest(last, old.index) == nil)
    }
    return isOnlyOlder ? last : nil
  }

  /// The states that may have writes which this one lacks.
  package func missed(by taken: SavedState) -> [SavedState] {
    var missed = states.filter { $0.path != taken.path }
    var ancestors = [taken]
    while let state = ancestors.popLast() {
      missed.removeAll { other in
        guard descends(state, from: other) else { return false }
        ancestors.append(other)
        return true
      }
    }
    return missed
  }

  private func descends(_ new: SavedState, from old: SavedState) -> Bool {
    if old.index == .zero || new.index == old.index && new.digest == old.digest { return true }
    guard let cluster = new.cluster else { return false }
    if cluster == old.cluster { return continues(new, old) }
    // The index rules out a circle of origins.
    if let origin = origins[cluster], origin.index < new.index {
      return descends(origin, from: old)
    }
    // A member that has joined does not know which state its group was restored from. The operator
    // has replaced the old group then, unless that has gone on, or is asked for now.
    guard let former = old.cluster, cluster.wasRestored(from: former), !old.isNamed,
      let time = old.time
    else { return false }
    return time.nanosecondsSince1970 / 1_000_000_000 <= new.index.second
  }

  /// For two states with one cluster ID, which a second bootstrap from the same list gets, too.
  private func continues(_ new: SavedState, _ old: SavedState) -> Bool {
    let isSameFounding = !new.foundings.isDisjoint(with: old.foundings)
    if isSameFounding, let own = new.member, let other = old.member, own.replica != other.replica {
      // Raft §5.4.1
      return (own.term, new.index) >= (other.term, old.index)
    }
    guard new.index > old.index else { return false }
    if new.member != nil, let found = digest(new, old.index) { return found == old.digest }
    if new.lacks(old) || old.lacks(new) { return false }
    if new.record.forks.contains(where: {
      old.foundings.contains($0.original) && old.index <= $0.index
    }) {
      return true
    }
    // A schedule saves one history under one number, whatever its clock said.
    if isSameFounding, old.member == nil { return true }
    // A lower index at a later time is the sign of a rollback, or of a second bootstrap.
    guard let before = old.time, let after = new.time, before <= after else { return false }
    if isSameFounding { return true }
    // A backup that a person has saved names no founding.
    if new.foundings.isEmpty { return hasOneFounding(like: old) }
    guard old.foundings.isEmpty, let oldest = new.oldest else { return false }
    return oldest.time <= before && oldest.index <= old.index
  }

  private func hasOneFounding(like state: SavedState) -> Bool {
    let known = states.filter { $0.cluster == state.cluster && !$0.foundings.isEmpty }
    return known.allSatisfy { !$0.foundings.isDisjoint(with: known[0].foundings) }
  }
}

extension SavedState {
  /// Whether this directory's schedule has found the other's history to be ahead of its own.
  fileprivate func lacks(_ other: SavedState) -> Bool {
    record.ahead.contains { other.foundings.contains($0.founding) && other.index >= $0.index }
  }
}
