import ArgumentParser

/// A row of `aionbench calls`. They are measured in this order: the loading makes the keys, and
/// the deletion removes them.
enum Call: String, CaseIterable, ExpressibleByArgument {
  case load, get
  case readFour = "read-four"
  case keyPage = "key-page"
  case valuePage = "value-page"
  case allValues = "all-values"
  case oneKey = "one-key"
  case put, memory, opening, deletion

  static let pageLength = 100
  static let tasksOnOneKey = 64

  /// What the call does, and the unit of its figures. A lower figure is always better.
  func title(in workload: CallWorkload) -> String {
    switch self {
    case .load: "loading, \(grouped(Double(workload.putsPerTransaction))) puts a transaction, ms"
    case .get: "a get, µs"
    case .readFour: "a transaction that reads four keys, µs"
    case .keyPage: "a page of \(Self.pageLength) keys, µs"
    case .valuePage: "a page of \(Self.pageLength) values, µs"
    case .allValues: "all values, ms"
    case .oneKey: "\(Self.tasksOnOneKey) tasks that read and write one key, µs each"
    case .put: "a lone put, µs"
    case .memory: "memory for the keys, or the file, MiB"
    case .opening: "opening, ms"
    case .deletion: "the pause of writes while all keys are deleted, ms"
    }
  }

  /// The goal of the embedded library beside SQLite.
  func goal(in workload: CallWorkload) -> CallGoal? {
    switch self {
    case .load: .ratio(1.7)
    case .get, .keyPage: .ratio(2)
    case .readFour: .ratio(1.5)
    case .valuePage, .allValues: .ratio(1)
    case .oneKey: .ratio(0.8)
    case .put: nil
    case .memory:
      workload.count == CallWorkload.defaultCount
        && workload.valueSize == CallWorkload.defaultValueSize
        ? .atMost(100) : .ofAnotherRun("100 with the default keys")
    case .opening: .ofAnotherRun("a third of 0.7.0's time")
    case .deletion:
      workload.count >= 10_000_000 ? .atMost(200) : .ofAnotherRun("200 with ten million keys")
    }
  }
}

/// What the median of a row should reach.
enum CallGoal {
  /// The other side's figure is at least so many times ours.
  case ratio(Double)
  /// In the unit of the row.
  case atMost(Int)
  /// This run cannot tell whether it is met.
  case ofAnotherRun(String)

  var text: String {
    switch self {
    case .ratio(let least): "\(least) ×"
    case .atMost(let most): "at most \(most)"
    case .ofAnotherRun(let text): text
    }
  }

  func isMet(by ours: Sample, ratio: Sample) -> Bool? {
    switch self {
    case .ratio(let least): ratio.median >= least
    case .atMost(let most): ours.median <= Double(most)
    case .ofAnotherRun: nil
    }
  }
}
