import AionModel
import Testing

/// Waits until `look` finds something. If the test's time limit comes first, the test ends, and its
/// report has the line that waited.
func until<Found>(
  sourceLocation: SourceLocation = #_sourceLocation, found look: () async throws -> Found?
) async throws -> Found {
  while !Task.isCancelled {
    if let found = try await look() { return found }
    await Task.yield()
  }
  Issue.record("the test still waited here", sourceLocation: sourceLocation)
  throw CancellationError()
}

/// The same for a condition.
func until(
  sourceLocation: SourceLocation = #_sourceLocation, _ isMet: () async throws -> Bool
) async throws {
  try await until(sourceLocation: sourceLocation, found: { try await isMet() ? () : nil })
}

/// Runs `body`, and waits until nothing holds its host any more. Each conversation of a server
/// holds the host.
func untilReleased(
  sourceLocation: SourceLocation = #_sourceLocation, after body: (TestHost) async throws -> Void
) async throws {
  weak var kept: TestHost?
  do {
    let host = TestHost(1)
    kept = host
    try await body(host)
  }
  try await until(sourceLocation: sourceLocation) { kept == nil }
}
