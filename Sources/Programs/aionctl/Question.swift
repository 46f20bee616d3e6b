import AionCatalog
import AionLeadership
import AionModel
import AionOutput
import AionRPC
import ArgumentParser

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// Questions to the person who typed the command. Scripts are not asked.
enum Question {
  /// Whether a person can answer. A shell gives each command that is typed at a terminal its own
  /// process group, and commands of a script none.
  static var isPossible: Bool {
    isatty(STDIN_FILENO) == 1 && isatty(STDERR_FILENO) == 1 && getpgrp() == getpid()
  }

  /// - Returns: Whether the answer is yes. Everything else counts as no.
  static func ask(_ question: String) -> Bool {
    StandardError.print("\(question) [y/N] ", terminator: "")
    return ["y", "yes"].contains(readLine()?.lowercased())
  }

  /// Prints the lines. If there are any, then with `asks` a person must confirm them.
  static func warn(of lines: [String], asks: Bool) throws {
    for line in lines { StandardError.print("aionctl: warning: \(line.shown)") }
    guard !lines.isEmpty, asks, isPossible, !ask("Go on?") else { return }
    StandardError.print("aionctl: nothing was changed")
    throw ExitCode(1)
  }

  /// Returns if the drop is confirmed already, or if a person confirms it.
  static func confirmDrop(of subject: String, isConfirmed: Bool = false) throws {
    guard !isConfirmed, !(isPossible && ask("Drop \(subject)?")) else { return }
    StandardError.print(
      "aionctl: nothing was dropped" + (isPossible ? "" : "; to drop \(subject), add --yes"))
    throw ExitCode(1)
  }

  /// Asks twice, without showing the answers.
  static func newPassword() throws -> String {
    guard isatty(STDIN_FILENO) == 1 else {
      throw ValidationError("--password asks at a terminal; in a script, use --password-file")
    }
    let answers = ["Password: ", "Again: "].map { (prompt: String) in
      getpass(prompt).map { String(cString: $0) } ?? ""
    }
    guard answers[0] == answers[1] else { throw ValidationError("the two passwords differ") }
    return answers[0]
  }
}

extension RemoteControlPlane {
  /// Says what else the command would do. With `asks`, a person must then confirm it.
  func caution(_ command: Command, asks: Bool) async throws {
    guard let query = CautionQuery(command) else { return }
    try Question.warn(of: await ask(query), asks: asks)
  }

  /// Nil if the leader is of a release that cannot tell.
  func risks(of commands: [Command]) async throws(ClusterError) -> Risks? {
    var all = Risks()
    for batch in commands.inBatches {
      do {
        guard let own = try await askLeader(RiskRequest(of: batch.commands)) else {
          return nil
        }
        all.warnings += own.warnings
        all.endangered += own.endangered
      } catch {
        guard case .other = error else { throw error }
        return nil
      }
    }
    return all
  }

  /// Proposes a command, after it has said whether that takes a quorum away or may lose writes.
  func propose(dangerous command: Command, isConfirmed: Bool) async throws {
    try await caution(command, asks: false)
    try Question.warn(of: await risks(of: [command])?.warnings ?? [], asks: !isConfirmed)
    _ = try await propose(command)
  }
}

/// `1 shard`, `2 shards`
func counted(_ count: Int, _ noun: String) -> String { "\(count) \(noun)\(count == 1 ? "" : "s")" }
