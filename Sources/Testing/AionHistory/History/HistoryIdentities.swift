import AionModel

/// A client of a history. Jepsen calls it a process. It has at most one operation in flight.
@frozen
package struct HistoryClient: Identity {
  package var rawValue: UInt64

  @inlinable
  package init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// Nanoseconds since the beginning of the run, by one monotonic clock for all clients.
@frozen
package struct HistoryTime: Identity {
  package var rawValue: UInt64

  @inlinable
  package init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// The identity of a client's request, which makes it take effect exactly once, however often it is
/// sent.
package struct HistoryRequest: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The number of the client's session.
  package var session: UInt64
  /// The number of the request in its session. Later requests have higher ones.
  package var sequence: UInt64

  package init(session: UInt64, sequence: UInt64) {
    self.session = session
    self.sequence = sequence
  }

  package static func < (left: HistoryRequest, right: HistoryRequest) -> Bool {
    (left.session, left.sequence) < (right.session, right.sequence)
  }

  /// `session/sequence`
  package var description: String { "\(session)/\(sequence)" }
}

/// The object of an operation. Each object is checked by itself.
package struct HistoryKey: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The kind of the object, which selects its model: the part of the key before the first `/`.
  package var kind: String
  /// The name of the object among those of its kind.
  package var name: String

  package init(kind: String, name: String) {
    self.kind = kind
    self.name = name
  }

  /// Parses `kind/name`. Without a `/` the text is the kind.
  package init(_ text: String) {
    // Splits by code points, because a name may begin with a combining mark.
    let parts = text.unicodeScalars.split(
      separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    kind = String(parts[0])
    name = parts.count > 1 ? String(parts[1]) : ""
  }

  package static func < (left: HistoryKey, right: HistoryKey) -> Bool {
    (left.kind, left.name) < (right.kind, right.name)
  }

  /// `kind/name`
  package var description: String { name.isEmpty ? kind : "\(kind)/\(name)" }
}
