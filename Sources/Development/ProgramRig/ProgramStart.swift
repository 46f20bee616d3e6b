import Foundation

/// Starts programs one after the other, together with the creation of their pipes: a program that
/// was started in between would inherit the pipes, and their readers would wait until it ends. It
/// would also hold the sockets of this process until its `exec`.
package enum ProgramStart {
  private static let turn = NSLock()

  package static func alone<Result>(_ start: () throws -> Result) rethrows -> Result {
    try turn.withLock(start)
  }
}
