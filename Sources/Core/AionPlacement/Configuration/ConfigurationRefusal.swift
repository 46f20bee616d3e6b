/// The reasons why a configuration is refused: all of its problems, so that they can be corrected
/// together.
public struct ConfigurationRefusal: Error, Hashable, Sendable, CustomStringConvertible {
  /// A wrong value, or an unknown key.
  public struct Problem: Hashable, Sendable, CustomStringConvertible {
    /// The key, by its name in the source.
    public let name: String
    public let source: String
    public let value: String
    /// A more specific reason than that the value is not allowed; nil if there is none.
    public let complaint: String?
    /// The allowed values, in words.
    public let allowed: String

    package init(
      name: String, source: String, value: String, complaint: String?, allowed: String
    ) {
      self.name = name
      self.source = source
      self.value = value
      self.complaint = complaint
      self.allowed = allowed
    }

    public var description: String {
      "\(name) = \"\(value)\" (\(source)): " + (complaint.map { "\($0); " } ?? "")
        + "allowed: \(allowed)"
    }
  }

  public let problems: [Problem]

  package init(problems: [Problem]) { self.problems = problems }

  public var description: String { problems.map(\.description).joined(separator: "\n") }
}
