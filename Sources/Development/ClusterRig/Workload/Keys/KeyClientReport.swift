/// What the workers of one kind of client have done. The counts leave out the last check.
package struct KeyClientReport: Sendable, Encodable {
  package var kind: String
  /// Writes, by their results. A draw from a sequence counts as a write.
  package var acknowledged = 0
  package var refused = 0
  package var unknown = 0
  /// Reads that were answered, and states that were observed.
  package var reads = 0
  /// The errors of writes and reads, and their counts.
  package var complaints: [String: Int] = [:]
  /// The first one that the checker has rejected, or why the last check has failed.
  package var wrongAnswer: String?

  package init(kind: String) { self.kind = kind }

  /// Why this kind fails the run; nil if it does not.
  package var violation: String? {
    if let wrongAnswer { return "\(kind): \(wrongAnswer)" }
    return acknowledged == 0 ? "\(kind): no write was acknowledged, so its check never ran" : nil
  }
}
