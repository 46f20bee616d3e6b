import AionLog
import AionModel

/// Which faults occur in a world, and how often.
///
/// This is swarm testing: each seed draws for every fault whether it occurs at all, because some
/// bugs show only in the absence of another fault.
public struct FaultPlan: Hashable, Sendable {
  private var intensities: [Intensity]

  /// A plan without faults.
  public init() {
    intensities = Array(repeating: .off, count: FaultKind.allCases.count)
  }

  /// Draws a plan from a seed, each fault with a generator of its own.
  public init(seed: UInt64) {
    intensities = FaultKind.allCases.map { kind in
      var generator = SplitMix64(seed: seed, concern: kind.concern)
      return [.off, .off, .rare, .rare, .frequent, .heavy][generator.below(6)]
    }
  }

  public subscript(kind: FaultKind) -> Intensity {
    get { intensities[Int(kind.concern) - 100] }
    set { intensities[Int(kind.concern) - 100] = newValue }
  }

  /// The faults that occur.
  public var occurring: [FaultKind] { FaultKind.allCases.filter { self[$0] > .off } }

  /// The mean time between two injections; nil if the fault is not injected.
  func meanPause(of kind: FaultKind) -> Span? {
    guard let rare = kind.meanPause, self[kind] > .off else { return nil }
    return Span(microseconds: rare.microseconds / self[kind].choose((1, 1, 3, 8)))
  }

  var network: NetworkOdds {
    var odds = NetworkOdds()
    odds.loss = self[.loss].choose((.never, .percent(1), .percent(5), .percent(20)))
    odds.duplication = self[.duplication].choose((.never, .percent(1), .percent(5), .percent(20)))
    odds.reordering = self[.reordering].choose((.never, .percent(1), .percent(10), .percent(40)))
    odds.delay = self[.delay].choose((.never, .percent(1), .percent(3), .percent(10)))
    odds.longestDelay = self[.delay].choose(
      (.milliseconds(5), .milliseconds(200), .seconds(1), .seconds(4)))
    return odds
  }

  /// The largest error of a clock's speed, in thousandths.
  var drift: Int { self[.clockDrift].choose((0, 10, 100, 400)) }

  var lostAnswers: Odds {
    self[.lostAnswer].choose((.never, .percent(2), .percent(10), .percent(30)))
  }

  /// The unsynced writes that a crash may leave.
  var survivals: [CrashSurvival] {
    self[.tornWrite] > .off ? CrashSurvival.allCases : [.synced, .everything]
  }
}
