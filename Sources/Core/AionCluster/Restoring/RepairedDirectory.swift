package import AionLog
import AionModel
import AionRaft

/// A data directory that `aionlog repair --accept-loss` has made.
package enum RepairedDirectory {
  /// The file with a line for each accepted loss, which begins with the first lost entry.
  package static let lossesName = "accepted-loss"

  /// Why the directory must not be started: its member is alone, and would give out again what the
  /// lost entries have given out. Nil for any other directory, also for one that an earlier release
  /// has started since the repair. A refusal would prevent nothing there.
  package static func refusal(at path: String) -> String? {
    guard let text = try? PosixLogFile.contents(of: path + "/" + lossesName),
      let root = try? PosixLogDirectory(path: path, creating: false),
      let group = try? GroupRecord.read(from: root),
      (group.founders.count == 1 && group.lives.count <= 1) || group.wasLeftAlone(at: path)
    else { return nil }
    let losses = text.split(separator: UInt8(ascii: "\n")).compactMap { line in
      UInt64(String(decoding: line.prefix { $0 != UInt8(ascii: " ") }, as: UTF8.self))
    }
    // The file `reach` saves reading the log, but may be older than the log.
    guard let lost = losses.max().map({ LogIndex($0) }),
      (try? LogReach.read(from: root))?.last ?? .zero < lost,
      let last = try? Survivors(in: [path]).newest.last.index, last < lost
    else { return nil }
    return "a repair has dropped entry \(lost) and all after it, and no other member has them, so "
      + "it would give out their ids and epochs again"
  }
}

extension GroupRecord {
  /// Whether this member had others, and all of them were removed. Replays the log if it may be so.
  ///
  /// The log alone does not tell, because its lost entries may have added members. Those are among
  /// the contacts, which leave out removed members.
  package func wasLeftAlone(at path: String) -> Bool {
    guard lives.count > 1, contacts.count == 1, let left = try? Survivors(in: [path]) else {
      return false
    }
    let own = left.newest.identity.replica
    return contacts[0].replica == own && left.membership.members == [own]
  }
}
