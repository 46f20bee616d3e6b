import Foundation
import Synchronization

/// A folder that is removed when the process ends by `exit`, unless `keep` was called.
enum TemporaryFolder {
  private static let path = Mutex<String?>(nil)

  /// Chooses its path. The caller creates it.
  static func draw() -> String {
    let drawn = FileManager.default.temporaryDirectory.appending(path: "aion-crash-\(UUID())").path
    path.withLock { $0 = drawn }
    atexit { TemporaryFolder.remove() }
    return drawn
  }

  static func keep() { path.withLock { $0 = nil } }

  private static func remove() {
    if let path = path.withLock(\.self) { try? FileManager.default.removeItem(atPath: path) }
  }
}
