// The file `staged-learners` is text. Releases before 0.6.0 ignore it.
//
//   line 1   the FNV-1a hash of all other lines, in decimal digits
//   line 2   `through`
//   others   a learner each, as `2/16384/shard-0 on node-d`

import AionCatalog
import AionLog
import AionModel
import AionPlacement

/// The learners that the maintenance of an embedded control plane has added, and so may remove. In
/// the catalog they would need a new feature level. If the file is lost, they only stay too long.
struct StagedLearners: Equatable, Sendable {
  var keys: Set<ReplicaCatchupKey> = []
  /// A learner that was placed later may be the application's.
  var through = PlacementEpoch.zero

  private static let fileName = "staged-learners"
  /// Far above the learners that the planners stage at a time.
  private static let sizeLimit = ByteCount.mebibytes(64)

  /// Those of the file that the catalog still has.
  static func read(from directory: MemberDirectory, in state: ClusterSnapshot) -> StagedLearners {
    let bytes = (try? directory.smallFile(fileName, limit: sizeLimit.bytes)) ?? []
    let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
    guard lines.count > 2, lines[0] == checksum(of: lines.dropFirst()), let last = UInt64(lines[1])
    else { return StagedLearners() }
    let names = Set(lines)
    var found = StagedLearners(through: PlacementEpoch(last))
    for shard in state.shardsWithLearners() {
      for learner in shard.learners where learner.leaseEpoch <= found.through {
        let key = ReplicaCatchupKey(shard: shard.key, node: learner.node)
        if names.contains(key.description) { found.keys.insert(key) }
      }
    }
    return found
  }

  /// - Returns: Whether it is on the disk. If not, there is no file, because an older one may name
  ///   too many.
  func write(to directory: MemberDirectory) -> Bool {
    if !keys.isEmpty {
      let lines = ["\(through.rawValue)"] + keys.sorted().map(\.description)
      let text = ([Self.checksum(of: lines[...])] + lines).joined(separator: "\n") + "\n"
      let temporary = Self.fileName + ".tmp"
      try? directory.remove(temporary)
      let written: Void? = try? directory.writeAtomically(
        Array(text.utf8), as: Self.fileName, through: temporary)
      if written != nil { return true }
    }
    try? directory.remove(Self.fileName)
    return (try? directory.sync()) != nil && keys.isEmpty
  }

  private static func checksum(of lines: ArraySlice<String>) -> String {
    String(fnv1a(lines.joined(separator: "\n").utf8))
  }
}
