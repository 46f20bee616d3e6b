import AionOutput
import Foundation

/// A service whose own command-line client follows all writes meanwhile, and prints them with their
/// values into a file.
struct WatchedService: MeasuredService {
  let base: any MeasuredService
  let watcher: [String]
  /// Text that the watcher prints once for each write.
  let mark: String
  let file: String

  var name: String { base.name }
  var processes: [Int32] { base.processes }

  func run(
    _ request: ServiceRequest, by clients: ClientNumbers, for seconds: Int
  ) async throws -> ServiceFigures {
    try Data().write(to: URL(fileURLWithPath: file))
    let output = try FileHandle(forWritingTo: URL(fileURLWithPath: file))
    let process = try ChildProcess.start(watcher[0], Array(watcher.dropFirst()), output: output)
    defer { if process.isRunning { process.terminate() } }
    try await Task.sleep(for: .milliseconds(500))
    var figures = try await base.run(request, by: clients, for: seconds)
    // A watcher that lags must not take processor time from the next measurement.
    var length: UInt64?
    while case let now = try output.offset(), now != length {
      length = now
      try await Task.sleep(for: .milliseconds(300))
    }
    let seen = try ChildProcess.output(of: "sh", ["-c", #"grep -acF "$0" "$1"; true"#, mark, file])
    let count = Double(seen.trimmingCharacters(in: .whitespacesAndNewlines)) ?? 0
    figures.watched = min(1, count / Double(max(1, figures.answered)))
    return figures
  }
}
