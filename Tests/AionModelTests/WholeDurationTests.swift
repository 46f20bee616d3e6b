import AionModel
import Testing

@Suite("Durations as whole numbers")
struct WholeDurationTests {
  @Test("A rest is dropped, toward zero")
  func rounded() {
    #expect(Duration.microseconds(1_999).wholeMilliseconds == 1)
    #expect(Duration.microseconds(-1_999).wholeMilliseconds == -1)
  }

  @Test("A long time is exact, and one that is too long is clamped")
  func long() {
    #expect(Duration.nanoseconds(Int64.max - 1).wholeNanoseconds == .max - 1)
    #expect(Duration.seconds(Int64.max).wholeNanoseconds == .max)
    #expect(Duration.seconds(Int64.min).wholeMilliseconds == .min)
  }
}
