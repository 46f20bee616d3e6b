package import AionModel

/// What a data directory remembers about its folder of backups.
///
/// A higher log index does not show that one state has the writes of another. A directory that was
/// rolled back from entry 500 to 400 soon reaches 600, without the writes 401 to 500. So a schedule
/// deletes only the files that this record names. The record lies in the data directory and is
/// rolled back with it, so it never names a backup of writes that the directory has lost.
package struct SavedBackups: Equatable, Sendable {
  /// The place at which a copy of a lone directory has left the history of its original.
  package struct Fork: Hashable, Sendable {
    package var original: BackupFile.Founding
    /// The last entry that both have.
    package var index: LogIndex
  }

  /// The files that this directory has saved, or was about to save.
  package internal(set) var own: Set<BackupFile> = []
  /// Files with writes that this directory lacks. They stay evidence when its log has passed them.
  package internal(set) var ahead: Set<BackupFile> = []
  /// The number under which a lone copy saves; nil for the number of the group.
  package internal(set) var founding: BackupFile.Founding?
  package internal(set) var forks: [Fork] = []
  /// Whether the directory had no record, as after release 0.6.0. It then takes the files that
  /// this release would rotate for its own.
  package var adopts = false
  /// The end of a lone member's log at its opening, until the first look at the folder. Clients may
  /// have taken the log past a lost entry by then.
  package var openedAt: LogIndex?

  /// A folder that is not mounted looks empty, so this many names outlast their files.
  private static let keptMissingNames = 1_024

  package init() {}

  /// Begins the record of a lone directory that is a copy, whose original may still be running.
  package mutating func fork(
    from group: BackupFile.Founding, at index: LogIndex, as new: BackupFile.Founding
  ) {
    forks.append(Fork(original: founding ?? group, index: index))
    founding = new
    own = []
    adopts = false
  }

  /// Compares the files of the folder with a state that was taken after they were listed.
  mutating func note(_ listed: [BackupFile], beside source: BackupKeeper.Source) {
    if !source.isAlone {
      // The other members know only the number of the group.
      founding = nil
      forks = []
      openedAt = nil
    }
    let present = Fork(
      original: founding ?? source.founding,
      index: openedAt.take() ?? source.backup.snapshot.applied)
    for end in forks + [present] {
      ahead.formUnion(listed.filter { $0.founding == end.original && $0.index > end.index })
    }
    if exchange(&adopts, with: false) {
      own.formUnion(listed.filter { $0.founding == present.original })
    }
    own.subtract(ahead)
    own.subtract(own.subtracting(listed).sorted().dropLast(Self.keptMissingNames))
    ahead.subtract(ahead.subtracting(listed).sorted().dropLast(Self.keptMissingNames))
  }
}
