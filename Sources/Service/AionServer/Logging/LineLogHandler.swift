package import AionModel
import AionRPC
import AionText
package import Logging

/// Writes each event as one line, as text or as JSON. It begins with the time, in UTC (RFC 3339).
package struct LineLogHandler: LogHandler {
  package var metadata: Logger.Metadata = [:]
  package var logLevel: Logger.Level
  /// The options with which the commands in a message reach this member.
  var connection: String?
  private let label: String
  private let format: LogFormat
  private let now: @Sendable () -> WallTime
  private let write: @Sendable (String) -> Void

  package init(
    label: String, logLevel: Logger.Level, format: LogFormat,
    now: (@Sendable () -> WallTime)? = nil, write: @escaping @Sendable (String) -> Void
  ) {
    self.label = label
    self.logLevel = logLevel
    self.format = format
    self.now = now ?? { .now }
    self.write = write
  }

  package subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }

  package func log(event: LogEvent) {
    let all = metadata.merging(event.metadata ?? [:]) { $1 }
    let pairs = all.sorted { $0.key < $1.key }.map { ($0.key, "\($0.value)") }
    let time = "\(now())"
    switch format {
    case .text: write(text(event, pairs, at: time))
    case .json: write(json(event, pairs, at: time))
    }
  }

  private func message(of event: LogEvent) -> String {
    "\(event.message)".addingConnection(connection)
  }

  private func text(_ event: LogEvent, _ pairs: [(String, String)], at time: String) -> String {
    let rest = pairs.map { " \($0)=\($1.isOneWord ? $1 : JSONValue.text($1).description)" }.joined()
    return "\(time) \(event.level) \(message(of: event).withoutControls)\(rest)\n"
  }

  private func json(_ event: LogEvent, _ pairs: [(String, String)], at time: String) -> String {
    let head = [
      ("time", time), ("level", "\(event.level)"), ("logger", label),
      ("message", message(of: event)),
    ]
    let rest = pairs.map { key, value in
      // A reader of JSON keeps only one of two equal keys, so `level` becomes `level_`.
      guard head.contains(where: { $0.0 == key }) else { return (key, value) }
      var free = key + "_"
      while pairs.contains(where: { $0.0 == free }) { free += "_" }
      return (free, value)
    }
    return "\(JSONValue.object((head + rest).map { JSONValue.Member($0, .text($1)) }))\n"
  }
}

extension String {
  /// Whether the value needs no quotation marks in a log line.
  fileprivate var isOneWord: Bool { unicodeScalars.allSatisfy { $0 != " " && !$0.isHidden } }
}
