import AionModel
import AionServer
import Logging
import Synchronization
import Testing

@Suite("Lines of the log")
struct LineLogTests {
  private func line(
    _ format: LogFormat, _ message: Logger.Message, _ metadata: Logger.Metadata = [:]
  ) -> String {
    let lines = Written()
    let time = WallTime(nanosecondsSince1970: 1_781_181_296_789_999_999)
    let logger = Logger(label: "aiond") { label in
      LineLogHandler(label: label, logLevel: .info, format: format, now: { time }) { line in
        lines.text.withLock { $0 += line }
      }
    }
    logger.info(message, metadata: metadata)
    return lines.text.withLock { $0 }
  }

  @Test("They begin with date, time and zone, as text and as JSON")
  func time() {
    #expect(
      line(.text, "listening", ["address": "127.0.0.1:7400", "reason": "no reason"])
        == "2026-06-11T12:34:56.789Z info listening address=127.0.0.1:7400 reason=\"no reason\"\n")
    #expect(
      line(.json, "listening", ["address": "127.0.0.1:7400"])
        == "{\"time\":\"2026-06-11T12:34:56.789Z\",\"level\":\"info\",\"logger\":\"aiond\","
        + "\"message\":\"listening\",\"address\":\"127.0.0.1:7400\"}\n")
  }

  @Test("What others have said makes no line of its own")
  func controls() {
    #expect(
      line(.text, "cannot read a\nb", ["from": "c\u{1b}d"])
        == "2026-06-11T12:34:56.789Z info cannot read a\\nb from=\"c\\u001bd\"\n")
  }

  @Test("Metadata repeats no key of a JSON line")
  func repeatedKeys() {
    #expect(
      line(.json, "raised", ["level": "6", "level_": "7", "time": "1s"])
        == #"{"time":"2026-06-11T12:34:56.789Z","level":"info","logger":"aiond","#
        + #""message":"raised","level__":"6","level_":"7","time_":"1s"}"# + "\n")
  }
}

private final class Written: Sendable {
  let text = Mutex("")
}
