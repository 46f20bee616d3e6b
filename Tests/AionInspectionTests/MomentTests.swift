import AionInspection
import AionModel
import AionText
import Testing

@Suite("Moments as people write them")
struct MomentTests {
  private let now = WallTime(nanosecondsSince1970: 1_772_366_400_000_000_000)

  @Test(
    "An index, a time in UTC, or so long ago",
    arguments: [
      ("2026-03-01T12:00:00Z", "2026-03-01T12:00:00.000Z"),
      ("2026-03-01T12:34:56.789", "2026-03-01T12:34:56.789Z"),
      ("2026-03-01 12:34", "2026-03-01T12:34:00.000Z"), ("2024-02-29", "2024-02-29T00:00:00.000Z"),
      ("1969-12-31", "1969-12-31T00:00:00.000Z"), ("90s", "2026-03-01T11:58:30.000Z"),
      ("2h", "2026-03-01T10:00:00.000Z"), ("3d", "2026-02-26T12:00:00.000Z"),
      ("1h30m", "2026-03-01T10:30:00.000Z"), ("2026-03-01T00:30+01:00", "2026-02-28T23:30:00.000Z"),
      ("2026-03-01 12:00:05.5-0530", "2026-03-01T17:30:05.500Z"),
      ("2026-03-01T12:00+1", "2026-03-01T11:00:00.000Z"),
      ("2026-03-01 12:00:00+02", "2026-03-01T10:00:00.000Z"),
    ])
  func times(text: String, time: String) {
    #expect(WallTime(text, now: now)?.description == time)
  }

  @Test(
    "What is neither is refused",
    arguments: [
      "", "x", "-5", "2026-13-01", "2026-03-01T25:00", "2300-01-01", "h", "99999999999999d",
      "2026-02-29", "2100-02-29", "2024-02-30", "2026-04-31", "1h30", "1hm", "2026-03-01-05",
      "2026-03-01T12:00+25:00", "2026-03-01T12:00Z0100",
    ])
  func refused(text: String) {
    #expect(Moment(text, now: now) == nil)
  }

  @Test("Bars of time cover all of it in few rows")
  func histogram() {
    var histogram = TimeHistogram()
    for second in 0..<100_000 {
      histogram.add(
        WallTime(nanosecondsSince1970: now.nanosecondsSince1970 + Int64(second) * 1_000_000_000))
    }
    let rows = histogram.rows(atMost: 24)
    #expect(rows.count <= 24)
    #expect(rows.map(\.count).reduce(0, +) == 100_000)
  }
}
