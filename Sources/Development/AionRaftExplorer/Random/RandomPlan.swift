import AionModel
package import AionRaft

/// The parameters of a random run, all derived from its seed.
package struct RandomPlan: Sendable {
  package let seed: UInt64
  /// Voters at the start; two more members can be added.
  package let voters: Int
  package let steps: Int
  package let options: RaftOptions
  let odds: Odds
  var generator: SplitMix64

  /// Probabilities in ten-thousandths.
  struct Odds: Sendable {
    var loss: Int
    var duplication: Int
    /// That an output is delayed, so that later inputs come before it.
    var delay: Int
    var crash: Int
    var partition: Int
    var change: Int
  }

  static let spares = 2

  package init(seed: UInt64, voters: Int? = nil, steps: Int = 2000) {
    var generator = SplitMix64(seed: seed)
    self.seed = seed
    self.steps = steps
    self.voters = voters ?? [3, 5, 7][Int(generator.below(3))]
    var options = RaftOptions()
    options.electionTicks = 5
    options.electionJitterTicks = 5
    options.preVote = generator.below(2) == 0
    options.checkQuorum = generator.below(2) == 0
    options.forwardsProposals = generator.below(4) > 0
    options.removedLeader = [.stays, .stepsDown, .handsOver, .handsOver][generator.below(4)]
    options.maximumInflightMessages = [1, 2, 4, 256][generator.below(4)]
    options.maximumMessageSize = [ByteCount(0), ByteCount(64), .mebibytes(1)][generator.below(3)]
    options.maximumApplyingSize = [ByteCount(1), ByteCount(64), .mebibytes(1)][generator.below(3)]
    options.maximumUncommittedSize = [ByteCount(100), .mebibytes(1)][generator.below(2)]
    self.options = options
    odds = Odds(
      loss: [0, 200, 1500][generator.below(3)], duplication: [0, 300, 1000][generator.below(3)],
      delay: [0, 1500, 5000][generator.below(3)], crash: [10, 40, 150][generator.below(3)],
      partition: [5, 20, 60][generator.below(3)], change: [10, 40, 120][generator.below(3)])
    self.generator = generator
  }

  var replicas: Int { voters + RandomPlan.spares }
}

extension SplitMix64 {
  mutating func below(_ bound: Int) -> Int { Int(next() % UInt64(bound)) }

  /// Returns true with a probability of `odds` ten-thousandths.
  mutating func happens(_ odds: Int) -> Bool { below(10_000) < odds }
}
