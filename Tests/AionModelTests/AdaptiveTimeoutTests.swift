import AionModel
import Testing

@Suite("A timeout that adapts")
struct AdaptiveTimeoutTests {
  @Test("It doubles once for attempts that time out together, has a cap, and follows the answers")
  func adapts() {
    var timeout = AdaptiveTimeout(.seconds(2) ... .seconds(16))
    for _ in 1...3 { timeout.noteTimeout(after: .seconds(2)) }
    #expect(timeout.current == .seconds(4))
    for _ in 1...5 { timeout.noteTimeout(after: timeout.current) }
    #expect(timeout.current == .seconds(16))
    timeout.noteAnswer(after: .seconds(5))
    #expect(timeout.current == .seconds(10))
    timeout.noteAnswer(after: .milliseconds(1))
    #expect(timeout.current == .seconds(2))
  }
}
