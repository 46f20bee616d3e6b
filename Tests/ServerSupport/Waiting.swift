package import ClusterRig
package import Testing

/// Looks again and again until something is there. If the time of the test is over before, its
/// report says what was missing.
package func keepLooking<Found>(
  for what: @autoclosure () -> String, sourceLocation: SourceLocation = #_sourceLocation,
  until look: () async throws -> Found?
) async throws -> Found {
  do {
    while true {
      if let found = try await look() { return found }
      try await pauseBetweenLooks()
    }
  } catch {
    if Task.isCancelled {
      Issue.record("it waited for \(what())", sourceLocation: sourceLocation)
    }
    throw error
  }
}

/// The same for a condition.
package func keepLooking(
  for what: @autoclosure () -> String, sourceLocation: SourceLocation = #_sourceLocation,
  until isMet: () async throws -> Bool
) async throws {
  try await keepLooking(for: what(), sourceLocation: sourceLocation) {
    try await isMet() ? () : nil
  }
}

extension Duration {
  /// Longer than any test may take: what waits so long ends with its test.
  package static let hour = Duration.seconds(3_600)
}

extension ClusterRig {
  /// A sample without labels of a process's metrics.
  package func answeredMetric(_ name: String, of number: Int) async throws -> Double? {
    let text = try await answeredPage("/metrics", of: number).text
    let line = text.split(separator: "\n").first { $0.hasPrefix(name + " ") }
    return line.flatMap { Double($0.dropFirst(name.count + 1)) }
  }
}
