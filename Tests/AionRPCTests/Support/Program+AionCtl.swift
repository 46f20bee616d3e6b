import TestSupport

extension Program {
  static func aionctl(
    _ arguments: [String], environment: [String: String]? = nil
  ) async throws -> Program {
    try await run("aionctl", arguments, environment: environment ?? [:])
  }
}
