package import AionModel
import AionRPC
import Synchronization

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// When the group's last backup was saved, by a schedule or a client. The file `last-backup` keeps
/// that over a restart. It is not in the log, because a backup must change nothing, and readers
/// save them.
package final class BackupRecord: Sendable {
  /// By how much the clocks of two members may differ.
  private static let clockTolerance = Duration.seconds(60)

  private let file: HintFile
  private let time: Mutex<WallTime?>

  package init(in directory: String) {
    let path = "\(directory)/last-backup"
    file = HintFile(path)
    let text = try? String(contentsOfFile: path, encoding: .utf8)
    let second = text.flatMap { UInt32($0.prefix(while: \.isNumber)) }
    time = Mutex(second.map { WallTime.epoch.later(by: .seconds($0)) })
  }

  package var last: WallTime? { time.withLock { $0 } }

  /// Keeps the later time. One from a clock that ran ahead does not count, or it would hide that
  /// backups fail.
  package func note(_ saved: WallTime, at now: WallTime) {
    let second = saved.later(by: .zero)
    let limit = now.later(by: Self.clockTolerance)
    time.withLock { time in
      guard second <= limit, time.map({ $0 < second || $0 > limit }) ?? true else { return }
      time = second
      file.replace(by: "\(second.nanosecondsSince1970 / 1_000_000_000)\n")
    }
  }

  package func close() async { await file.close() }
}
