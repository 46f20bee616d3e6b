/// The figures of one side of a comparison, one per round.
struct Sample: Encodable {
  let name: String
  private(set) var rounds: [Double] = []

  init(name: String) { self.name = name }

  mutating func add(_ figure: Double) { rounds.append(figure) }

  var median: Double {
    let sorted = rounds.sorted()
    guard let middle = sorted.indices.isEmpty ? nil : sorted.count / 2 else { return 0 }
    return sorted.count.isMultiple(of: 2)
      ? (sorted[middle - 1] + sorted[middle]) / 2 : sorted[middle]
  }

  var lowest: Double { rounds.min() ?? 0 }
  var highest: Double { rounds.max() ?? 0 }

  /// Whether the rounds differ so much that the median alone would mislead.
  var isNoisy: Bool { highest > 1.5 * lowest }

  private enum CodingKeys: String, CodingKey {
    case name, median, lowest, highest, rounds, isNoisy
  }

  func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode(name, forKey: .name)
    try container.encode(median, forKey: .median)
    try container.encode(lowest, forKey: .lowest)
    try container.encode(highest, forKey: .highest)
    try container.encode(isNoisy, forKey: .isNoisy)
    try container.encode(rounds, forKey: .rounds)
  }
}

extension Sample {
  /// A sample for each side. The sides take turns in each round. A side without a figure gets none.
  static func inTurns(
    _ names: [String], rounds: Int, _ figure: (_ side: Int, _ round: Int) async throws -> Double?
  ) async throws -> [Sample] {
    var samples = names.map(Sample.init)
    for round in 0..<rounds {
      for side in samples.indices {
        if let figure = try await figure(side, round) { samples[side].add(figure) }
      }
    }
    return samples
  }

  /// The ratio of the two samples, round by round.
  func percent(of other: Sample, called name: String) -> Sample {
    var ratio = Sample(name: name)
    for (own, other) in zip(rounds, other.rounds) { ratio.add(100 * own / other) }
    return ratio
  }
}
