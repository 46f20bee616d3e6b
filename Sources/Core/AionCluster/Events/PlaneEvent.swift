/// Something that a control plane has found or done, for the application's log. `aiond` logs the
/// same events.
public struct PlaneEvent: Hashable, Sendable, CustomStringConvertible {
  /// How serious an event is. The raw values are those of swift-log's levels.
  public enum Level: String, Hashable, Sendable { case info, notice, warning, error }

  public let level: Level
  /// A sentence without details, which is the same for all events of a kind.
  public let message: String
  /// The details, such as `file` or `reason`.
  public let fields: [String: String]

  package init(_ level: Level, _ message: String, _ fields: [String: String] = [:]) {
    self.level = level
    self.message = message
    self.fields = fields
  }

  /// One line: the level, the message, and the fields in the order of their names.
  public var description: String {
    let details = fields.sorted { $0.key < $1.key }.map { " \($0)=\($1.debugDescription)" }
    return "\(level): \(message)" + details.joined()
  }
}
