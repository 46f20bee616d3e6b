import AionInspection
import AionLog
import AionModel
import AionOutput
import AionText
import ArgumentParser

/// Runs a command. A fault becomes a message with its place, and exit code 2.
///
/// - Parameter json: Whether the fault is also printed as the command's JSON object.
func reportingFaults(json: Bool = false, _ body: () throws -> Verdict) throws {
  let verdict: Verdict
  do {
    verdict = try body()
  } catch let refusal as NotADataDirectory {
    throw ValidationError("\(refusal)")
  } catch {
    guard let message = message(of: error) else { throw error }
    StandardError.print("aionlog: \(message)")
    verdict = .damaged
    let fields = JSONValue.object([
      .init("error", .text(message)), .init("verdict", .text(verdict.rawValue)),
    ])
    if json { StandardOutput.print(fields.description) }
  }
  if verdict != .clean { throw verdict.exitCode }
}

/// Nil for an error that is not about the directory.
private func message(of error: any Error) -> String? {
  if case LogFault.damaged(let damage) = error {
    return "\(damage.place); aionlog verify tells what stands intact behind it"
  }
  if let refusal = error as? ClusterError { return refusal.message }
  return error is UnknownState || error is LogFault || error is FileError ? "\(error)" : nil
}

/// Prints the lost ends of logs.
///
/// - Returns: The verdict; clean if only a copy lacks its end, and no entry is lost with it.
func report(_ ends: [MissingEnd?]) -> Verdict {
  var verdict = Verdict.clean
  var printed: Set<String> = []
  for case let end? in ends where printed.insert(end.words).inserted {
    StandardError.print("aionlog: \(end.words)")
    if end.verdict > .torn { verdict.add(end.verdict) }
  }
  return verdict
}

extension Verdict {
  /// The exit code of the process.
  var exitCode: ExitCode {
    switch self {
    case .clean: ExitCode(0)
    case .torn: ExitCode(1)
    case .incomplete, .damaged: ExitCode(2)
    }
  }
}
