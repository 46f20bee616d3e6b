/// The result of examining a directory, the least serious first.
package enum Verdict: String, Encodable, Sendable, CaseIterable {
  case clean
  /// The log ends with an incomplete batch: after a crash, or because the file was cut.
  case torn
  /// A copy that lacks entries which were durable when it was made.
  case incomplete
  case damaged

  /// Keeps the more serious verdict.
  package mutating func add(_ other: Verdict) { self = max(self, other) }
}

extension Verdict: Comparable {
  private var severity: Int { Self.allCases.firstIndex(of: self) ?? 0 }

  package static func < (one: Verdict, other: Verdict) -> Bool { one.severity < other.severity }
}
