import AionServer
import ServerSupport
import TestSupport
import Testing

extension MemberServer {
  /// Runs `aionctl metadata` with the words of this line.
  ///
  /// - Returns: The output; after a failure, the errors.
  @discardableResult
  func metadata(
    _ line: String, input: String = "", exiting code: Int32 = 0
  ) async throws -> String {
    let run = try await aionctl("metadata \(line)", input: input)
    #expect(run.exitCode == code, "\(line): \(run.errors)")
    return code == 0 ? run.output : run.errors
  }

  /// - Parameter script: A line of the shell to run after `--`. It finds `aionctl` as `$CTL`.
  func aionctl(
    _ line: String, running script: String? = nil, input: String = ""
  ) async throws -> Program {
    let words = "-s \(address) --timeout 120 \(line)".split(separator: " ").map(String.init)
    return try await Program.run(
      "aionctl", words + (script.map { ["--", "sh", "-c", $0] } ?? []), input: input.utf8,
      environment: ["CTL": try #require(Program.find("aionctl")), "AIONCTL_SERVERS": "\(address)"])
  }
}
