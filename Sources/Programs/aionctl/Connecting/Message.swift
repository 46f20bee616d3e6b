import AionOutput
import AionText
import Synchronization

/// Texts about a group. Each command that they advise gets the connection of this run.
enum Message {
  private static let connection = Mutex<String?>(nil)

  /// - Parameter options: Nil if nothing has named a connection.
  static func note(connection options: String?) { connection.withLock { $0 = options } }

  static func connected(_ text: String) -> String {
    text.addingConnection(connection.withLock { $0 })
  }

  /// On standard error.
  static func print(_ text: String) { StandardError.print(connected(text)) }
}
