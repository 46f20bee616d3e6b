/// The rule for names of one kind.
public struct NameRule: Sendable {
  /// The kind of names that the rule is for.
  public let kind: NameKind
  /// The maximum length in UTF-8.
  public let limit: ByteCount

  /// Names of databases.
  public static let database = NameRule(kind: .database, limit: Limits.nameLength)
  /// Names of roles.
  public static let role = NameRule(kind: .role, limit: Limits.nameLength)
  /// Names of nodes.
  public static let node = NameRule(kind: .node, limit: Limits.nodeIDLength)
  /// Addresses of nodes, `host:port`.
  public static let endpoint = NameRule(kind: .endpoint, limit: Limits.endpointLength)
  /// Encodings and collations.
  public static let locale = NameRule(kind: .locale, limit: Limits.nameLength)

  /// - Throws: `ClusterError.invalidName` with the first rule that `name` breaks.
  public func check(_ name: String) throws(ClusterError) {
    if let problem = problem(with: name) {
      throw .invalidName(kind, name, problem)
    }
  }

  package func problem(with name: String) -> NameProblem? {
    guard !name.isEmpty else { return .empty }
    guard name.utf8.count <= limit.bytes else { return .tooLong(limit: limit) }
    // Visible ASCII needs no table of Unicode.
    if !name.hasByte(where: { !(0x21...0x7E ~= $0) }) { return nil }
    if name.unicodeScalars.contains(where: \.isControl) { return .controlCharacter }
    if kind.forbidsSurroundingSpace, name.isSurroundedBySpace { return .surroundingSpace }
    return nil
  }
}

/// The kind of object that a name identifies.
public enum NameKind: String, Hashable, Sendable, CaseIterable {
  case database
  case role
  case node
  case endpoint
  case locale

  fileprivate var forbidsSurroundingSpace: Bool { self == .node || self == .endpoint }
}

/// The rule that a name violates.
public enum NameProblem: Hashable, Sendable {
  case empty
  case tooLong(limit: ByteCount)
  case controlCharacter
  case surroundingSpace
}

extension Unicode.Scalar {
  /// Unicode's category Cc, which is the same in every version of it.
  fileprivate var isControl: Bool { value < 0x20 || 0x7F...0x9F ~= value }
}

extension String {
  /// Faster than `utf8.contains(where:)`, which looks for the storage anew for each byte.
  fileprivate func hasByte(where isFound: (UInt8) -> Bool) -> Bool {
    utf8.withContiguousStorageIfAvailable { $0.contains(where: isFound) }
      ?? utf8.contains(where: isFound)
  }

  fileprivate var isSurroundedBySpace: Bool {
    (unicodeScalars.first?.properties.isWhitespace ?? false)
      || (unicodeScalars.last?.properties.isWhitespace ?? false)
  }
}

extension String {
  /// The name with ASCII letters in lower case. Databases and roles are looked up by it.
  ///
  /// Other letters stay as they are: their lower case depends on the Unicode version, and members
  /// must agree.
  public var asciiLowercased: String {
    guard hasByte(where: { 0x41...0x5A ~= $0 }) else { return self }
    return String(decoding: utf8.map { 0x41...0x5A ~= $0 ? $0 | 0x20 : $0 }, as: UTF8.self)
  }
}
