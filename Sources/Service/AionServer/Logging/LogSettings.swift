import AionOutput
public import Logging

/// The format of the process's log.
public enum LogFormat: String, Sendable, CaseIterable {
  case text
  /// One JSON object a line.
  case json
}

extension Logger {
  /// A logger that writes each line to standard error with a single write.
  public static func lines(
    _ format: LogFormat, from level: Logger.Level, as label: String
  ) -> Logger {
    lines(format, from: level, as: label, connection: nil)
  }

  /// - Parameter connection: The options of `aionctl` for the commands that events advise.
  package static func lines(
    _ format: LogFormat, from level: Logger.Level, as label: String, connection: String?
  ) -> Logger {
    Logger(label: label) { label in
      var handler = LineLogHandler(label: label, logLevel: level, format: format) {
        ServerLog.standard.write($0)
      }
      handler.connection = connection
      return handler
    }
  }
}
