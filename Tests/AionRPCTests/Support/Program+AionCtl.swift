import TestSupport

extension Program {
  static func aionctl(
    _ arguments: [String], environment: [String: String]? = nil
  ) async throws -> Program {
    try await run("aionctl", arguments, environment: environment ?? [:])
  }

  /// Runs `snapshot save` against members that know no leader. It waits its whole timeout for one,
  /// so the timeout begins short, and grows if no member has answered in time on a busy machine.
  static func saveWithoutLeader(_ arguments: [String]) async throws -> Program {
    var timeout = 1
    while true {
      let saved = try await aionctl(["snapshot", "save", "--timeout", "\(timeout)"] + arguments)
      let isUnanswered = saved.exitCode == 2 || saved.errors.contains("no leader is known; retry")
      guard isUnanswered, timeout < 64 else { return saved }
      timeout *= 2
    }
  }
}
