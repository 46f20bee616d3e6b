import AionFiles
import AionModel
import AionRPC
import Synchronization

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// When a client last said that it has saved a backup. The file `last-backup` keeps that over a
/// restart. It is not in the log, because a backup must change nothing, and readers save them.
final class BackupRecord: Sendable {
  private let path: String
  private let last: Atomic<Int64>

  init(in directory: String) {
    path = "\(directory)/last-backup"
    let text = try? String(contentsOfFile: path, encoding: .utf8)
    last = Atomic(text.flatMap { Int64($0.prefix(while: \.isNumber)) } ?? 0)
  }

  /// In Unix time; 0 if there was none.
  var lastSecond: Int64 { last.load(ordering: .relaxed) }

  func note() {
    let now = WallTime.now.nanosecondsSince1970 / 1_000_000_000
    guard last.exchange(now, ordering: .relaxed) != now else { return }
    _ = try? AtomicFile(path, durability: .unneeded).replace(by: Array("\(now)\n".utf8))
  }
}
