package import AionModel
import AionText

/// The name of a scheduled backup: `aion-2026-03-01T120000Z-FOUNDING-INDEX.backup`.
package struct BackupFile: Hashable, Sendable {
  /// In whole seconds.
  package let time: WallTime
  package let founding: Founding
  /// The last log entry that it includes.
  package let index: LogIndex

  /// Tells a group from every other, also from one that was founded later with the same list of
  /// members, and so has the same cluster ID.
  package struct Founding: Hashable, Sendable, CustomStringConvertible {
    fileprivate let number: UInt64

    /// - Parameter incarnation: The random number of the group's first directory.
    package init(of cluster: ClusterID, incarnation: UInt64) {
      number = UInt64(truncatingIfNeeded: cluster.rawValue) ^ incarnation
    }

    package init?(_ digits: Substring) {
      guard let number = UInt64(digits, radix: 16) else { return nil }
      self.number = number
    }

    package var description: String {
      number.hexadecimal(width: 16)
    }
  }

  package init(savedAt time: WallTime, by founding: Founding, through index: LogIndex) {
    self.time = time.later(by: .zero)
    self.founding = founding
    self.index = index
  }

  /// Nil unless a schedule would write exactly this name.
  package init?(name: String) {
    let parts = name.dropLast(".backup".count).split(separator: "-")
    guard parts.count == 6, parts[3].count == 10, let founding = Founding(parts[4]),
      let index = UInt64(parts[5])
    else { return nil }
    var text = Array(parts[1...3].joined(separator: "-"))
    for place in [15, 13] where place < text.count { text.insert(":", at: place) }
    guard let time = WallTime(String(text), now: .epoch) else { return nil }
    self.init(savedAt: time, by: founding, through: LogIndex(index))
    guard self.name == name else { return nil }
  }

  package var name: String { "aion-\(time.inFileName)-\(founding)-\(index.rawValue).backup" }
}

extension WallTime {
  /// In whole seconds, and without colons, which some shared file systems refuse.
  var inFileName: String { description.dropLast(".000Z".count).filter { $0 != ":" } + "Z" }
}

extension BackupFile: Comparable {
  /// By the index first, because a clock may have been wrong.
  package static func < (left: Self, right: Self) -> Bool {
    (left.index, left.time) < (right.index, right.time)
  }
}
