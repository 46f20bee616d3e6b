package import AionModel
import AionText

/// A position in a log, given by a person as an index or a time.
package enum Moment: Hashable, Sendable {
  case index(LogIndex)
  case time(WallTime)

  /// `120000`; `2026-03-01`, `2026-03-01T12:34`, `2026-03-01T12:34:56.789Z` in UTC, or with an
  /// offset such as `+01:00`; `90s`, `10m`, `1h30m` and `3d` before `now`.
  package init?(_ text: String, now: WallTime) {
    if let index = UInt64(text) {
      self = .index(LogIndex(index))
    } else if let time = WallTime(text, now: now) {
      self = .time(time)
    } else {
      return nil
    }
  }
}
