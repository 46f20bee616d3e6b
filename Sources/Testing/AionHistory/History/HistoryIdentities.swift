public import AionModel

/// A client of a history. Jepsen calls it a process. It has at most one operation in flight.
@frozen
public struct HistoryClient: Identity {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// Nanoseconds since the beginning of the run, by one monotonic clock for all clients.
@frozen
public struct HistoryTime: Identity {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// The identity of a client's request, which makes it take effect exactly once, however often it is
/// sent.
public struct HistoryRequest: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The number of the client's session.
  public var session: UInt64
  /// The number of the request in its session. Later requests have higher ones.
  public var sequence: UInt64

  public init(session: UInt64, sequence: UInt64) {
    self.session = session
    self.sequence = sequence
  }

  public static func < (left: HistoryRequest, right: HistoryRequest) -> Bool {
    (left.session, left.sequence) < (right.session, right.sequence)
  }

  /// `session/sequence`
  public var description: String { "\(session)/\(sequence)" }
}

/// The object of an operation. Each object is checked by itself.
public struct HistoryKey: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The kind of the object, which selects its model: the part of the key before the first `/`.
  public var kind: String
  /// The name of the object among those of its kind.
  public var name: String

  public init(kind: String, name: String) {
    self.kind = kind
    self.name = name
  }

  /// Parses `kind/name`. Without a `/` the text is the kind.
  public init(_ text: String) {
    // Splits by code points, because a name may begin with a combining mark.
    let parts = text.unicodeScalars.split(
      separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    kind = String(parts[0])
    name = parts.count > 1 ? String(parts[1]) : ""
  }

  public static func < (left: HistoryKey, right: HistoryKey) -> Bool {
    (left.kind, left.name) < (right.kind, right.name)
  }

  /// `kind/name`
  public var description: String { name.isEmpty ? kind : "\(kind)/\(name)" }
}
