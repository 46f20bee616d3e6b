import AionCluster

/// A row of a table of `aionbench calls --shapes`.
enum ShapeCall: String, CaseIterable {
  case load, keys, values
  case getMany = "get-many"
  case readFour = "read-four"

  var title: String {
    switch self {
    case .load: "loading, 1,000 a transaction, µs each"
    case .keys: "listing the keys, µs each"
    case .values: "listing the values, µs each"
    case .getMany: "getting 1,000 at once, µs each"
    case .readFour: "a transaction that reads four, µs"
    }
  }
}

/// Measures one shape in two stores. Each answer is checked, and the time to make keys and values
/// does not count.
struct ShapeTrial<Key: Sendable, Value: Codable & Equatable & Sendable> {
  let shape: Shape<Key, Value>
  let count: Int
  let rounds: Int
  /// How long a round repeats a read.
  let duration: Duration

  private var clock: ContinuousClock { ContinuousClock() }

  /// - Parameter hasGoals: The goals are ratios to SQLite.
  func table(
    of ours: some ShapeStore<Key, Value>, beside other: some ShapeStore<Key, Value>,
    named sides: [String], hasGoals: Bool
  ) async throws -> CallsReport {
    var report = CallsReport(
      named: shape.name, titled: "\(grouped(Double(count))) \(shape.title)", keys: count,
      sides: sides)
    for call in ShapeCall.allCases {
      var samples = sides.map(Sample.init)
      for round in 0..<rounds {
        samples[0].add(try await measure(call, on: ours, round: round).seconds * 1e6)
        samples[1].add(try await measure(call, on: other, round: round).seconds * 1e6)
      }
      report.add(
        call.rawValue, titled: call.title,
        goal: hasGoals ? shape.goals[call].map { .ratio($0) } : nil,
        samples: samples)
    }
    return report
  }

  private func measure(
    _ call: ShapeCall, on store: some ShapeStore<Key, Value>, round: Int
  ) async throws -> Duration {
    guard call != .load else {
      return try await load(count * round / rounds..<count * (round + 1) / rounds, into: store)
    }
    var random = SplitMix64(seed: UInt64(round))
    var (time, calls) = (Duration.zero, 0)
    while time < duration {
      let picked = call == .getMany ? 1_000 : 4
      let numbers = (0..<picked).map { _ in Int.random(in: 0..<count, using: &random) }
      time += try await read(call, numbers, from: store)
      calls += call == .readFour ? 1 : call == .getMany ? picked : count
    }
    return time / calls
  }

  private func load(
    _ numbers: Range<Int>, into store: some ShapeStore<Key, Value>
  ) async throws -> Duration {
    var time = Duration.zero
    for first in stride(from: numbers.lowerBound, to: numbers.upperBound, by: 1_000) {
      let entries = numbers[first...].prefix(1_000).map { (shape.key($0), shape.value($0)) }
      let start = clock.now
      try await store.put(entries)
      time += clock.now - start
    }
    return time / numbers.count
  }

  /// - Parameter numbers: The keys to get, or the keys to check in a listing.
  private func read(
    _ call: ShapeCall, _ numbers: [Int], from store: some ShapeStore<Key, Value>
  ) async throws -> Duration {
    let keys = numbers.map(shape.key)
    let start = clock.now
    let time: Duration
    let isRight: Bool
    switch call {
    case .keys:
      let listed = try await store.keys()
      time = clock.now - start
      let stored = shape.keyspace.storedKey
      isRight = listed.count == count && numbers.map { stored(listed[$0]) } == keys.map(stored)
    case .values:
      let listed = try await store.entries()
      time = clock.now - start
      isRight = listed.count == count && numbers.allSatisfy { listed[$0].value == shape.value($0) }
    case .getMany, .readFour, .load:
      let values = call == .getMany ? try await store.getMany(keys) : try await store.getEach(keys)
      time = clock.now - start
      isRight = values == numbers.map(shape.value)
    }
    guard isRight else { throw BenchmarkFailure("\(shape.name): \(call.rawValue) is wrong") }
    return time
  }
}
