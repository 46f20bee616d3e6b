import AionServer
import TestSupport
import Testing

@Suite("The times of a hold")
struct HoldTimeTests {
  private let owner = HoldOwner(name: "a", token: "1", ttlMillis: 10_000)
  private var sight: HoldWait.Sight { HoldWait.Sight(owner: owner, taken: 1, renewed: nil) }

  /// Looks as often as it is told to, and returns the time at which it may take the hold.
  private func takeover(by wait: inout HoldWait, from start: Duration) -> Duration {
    var now = start
    while let pause = wait.pause(after: sight, at: now) { now += pause }
    return now
  }

  @Test("A rival waits for the owner's TTL and a margin, and anew after an outage")
  func rival() {
    var wait = HoldWait()
    #expect(takeover(by: &wait, from: .seconds(1)) == .seconds(12))
    wait.noteOutage()
    #expect(takeover(by: &wait, from: .seconds(12)) == .seconds(23))
    #expect(takeover(by: &wait, from: .seconds(30)) == .seconds(41), "after a gap")
  }

  @Test("A rival counts anew when the hold is taken again with the same value")
  func takenAgain() {
    var wait = HoldWait()
    let end = takeover(by: &wait, from: .zero)
    #expect(wait.pause(after: .init(owner: owner, taken: 2, renewed: nil), at: end) != nil)
  }

  @Test("A renewal counts from its sending, and revives no term that is over")
  func holder() {
    var term = HoldTerm(ttl: .seconds(10), sent: .zero)
    term.noteRenewal(sent: .seconds(3), acknowledged: .seconds(9))
    #expect(term.end == .seconds(13))
    term.noteRenewal(sent: .seconds(12), acknowledged: .seconds(13))
    #expect(term.isOver(at: .seconds(13)))
  }

  /// A holder and a rival, whose messages take random times, and whose clocks differ by 1 %.
  @Test("A term is over when a rival takes the hold", arguments: 0..<200 as Range<UInt64>)
  func exclusion(seed: UInt64) {
    var generator = SplitMix64(seed: seed)
    let millis = [100, 1_000, 10_000, 200_000][Int(seed % 4)] as UInt32
    let owner = HoldOwner(name: "a", token: "1", ttlMillis: millis)
    func delay(upTo limit: Duration) -> Duration {
      limit * Double.random(in: 0...1, using: &generator)
        * Double.random(in: 0...1, using: &generator)
    }
    // The holder's clock is the true one. Its renewals end when one is too late, or at random.
    var term = HoldTerm(ttl: owner.ttl, sent: .zero)
    var commits: [Duration] = []
    var now = Duration.zero
    for _ in 0..<Int.random(in: 0...8, using: &generator) where !term.isOver(at: now) {
      let sent = max(now, term.nextRenewal)
      let committed = sent + delay(upTo: seed % 8 < 4 ? .zero : owner.ttl)
      now = committed + delay(upTo: owner.ttl / 2)
      commits.append(committed)
      term.noteRenewal(sent: sent, acknowledged: now)
    }
    func sight(at time: Duration) -> HoldWait.Sight {
      HoldWait.Sight(
        owner: owner, taken: 1, renewed: LogIndex(UInt64(commits.count { $0 <= time })))
    }
    var wait = HoldWait()
    now = .zero
    while true {
      let seen = sight(at: now)
      now += delay(upTo: min(owner.ttl / 50, .seconds(1)))
      if let pause = wait.pause(after: seen, at: now * 1.01) {
        now += max(pause / 1.01, .microseconds(1))
      } else if sight(at: now) == seen {
        break
      }
    }
    // A renewal that commits after the takeover is refused, and comes too late to have counted.
    #expect(term.isOver(at: now), "seed \(seed): \(TestRun.command())")
  }
}
