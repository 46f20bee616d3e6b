import Foundation
import TestSupport

/// Prometheus' own checker of metrics, queries and alerts.
public enum Promtool {
  /// What it finds wrong with a page of metrics; empty when nothing.
  public static func complaints(about page: String) throws -> String {
    let (status, text) = try run("check", "metrics", reading: page)
    return status == 0 || !text.isEmpty ? text : "promtool ended with \(status)"
  }

  /// What it finds wrong with a file of rules; empty when nothing.
  public static func complaints(aboutRules rules: String) throws -> String {
    let (status, text) = try run("check", "rules", "/dev/stdin", reading: rules)
    return status == 0 ? "" : "promtool ended with \(status): \(text)"
  }

  /// Which alerts do not fire as a file of cases says; empty when all do.
  public static func failures(ofCasesAt path: String) throws -> String {
    let (status, text) = try run("test", "rules", path, reading: "")
    return status == 0 ? "" : "promtool ended with \(status): \(text)"
  }

  private static func run(
    _ arguments: String..., reading input: String
  ) throws -> (status: Int32, text: String) {
    let ended = try Program.run("promtool", arguments, input: input.utf8)
    return (ended.exitCode, ended.output + ended.errors)
  }
}

/// A Prometheus server that scrapes, in a folder that goes with it.
public final class Prometheus: Sendable {
  /// It has ended; with what it logged last.
  public struct Failure: Error {
    public let log: String
  }

  private let folder: URL
  private let server: StartedProgram

  /// - Parameters:
  ///   - targets: Where the pages are: `host:port`.
  ///   - port: Where it answers queries, on loopback.
  public init(scraping targets: [String], port: Int) throws {
    folder = FileManager.default.temporaryDirectory.appending(
      path: "aion-prometheus-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    let configuration = """
      global: { scrape_interval: 250ms, scrape_timeout: 250ms }
      scrape_configs:
        - job_name: aion
          static_configs: [{ targets: \(targets) }]

      """
    try Data(configuration.utf8).write(to: folder.appending(path: "prometheus.yml"))
    server = try StartedProgram(
      "prometheus",
      [
        "--config.file=\(folder.appending(path: "prometheus.yml").path)",
        "--storage.tsdb.path=\(folder.appending(path: "data").path)",
        "--web.listen-address=127.0.0.1:\(port)",
      ])
  }

  /// - Throws: When it has ended, and what it said.
  public func checkRuns() throws {
    if !server.isRunning { throw Failure(log: String(try server.wait().errors.suffix(2_000))) }
  }

  /// Ends it, and removes what it wrote.
  public func close() {
    server.signal(SIGKILL)
    _ = try? server.wait()
    try? FileManager.default.removeItem(at: folder)
  }
}
