import AionRPC
import Testing

@Suite("Timeouts", .timeLimit(.minutes(5)))
struct AlarmTests {
  private let day = Duration.seconds(86_400)

  @Test("An alarm rings although a later one was set first")
  func earlier() async {
    let late = Alarm.set(after: day) {}
    let rung = Latch<Bool>()
    let early = Alarm.set(after: .zero) { rung.open(true) }
    #expect(await rung.wait() == true)
    #expect(!early.isPending)
    #expect(late.isPending)
    late.cancel()
  }

  @Test("A cancelled alarm frees what it holds at once")
  func cancelled() {
    weak var held: Latch<Void>?
    func set() -> Alarm {
      let latch = Latch<Void>()
      held = latch
      return Alarm.set(after: day) { latch.open(()) }
    }
    let alarm = set()
    #expect(held != nil)
    alarm.cancel()
    #expect(held == nil)
  }
}
