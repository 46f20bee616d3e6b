import ArgumentParser

/// A row of `aionbench calls`.
enum Call: String, CaseIterable, ExpressibleByArgument {
  case load, get
  case readFour = "read-four"
  case keyPage = "key-page"
  case valuePage = "value-page"
  case allValues = "all-values"
  case oneKey = "one-key"
  case count, put, delete, memory, snapshot, opening, deletion, `import`

  static let pageLength = 100
  static let tasksOnOneKey = 64

  /// What the call does, and the unit of its figures. A lower figure is always better.
  func title(in workload: CallWorkload, through interface: CallInterface) -> String {
    let isEmbedded = interface == .embedded
    return switch self {
    case .load: "loading, \(grouped(Double(workload.putsPerTransaction))) puts a transaction, ms"
    case .get: "a get, µs"
    case .readFour: isEmbedded ? "a transaction that reads four keys, µs" : "a get of four keys, µs"
    case .keyPage: "a page of \(Self.pageLength) keys, µs"
    case .valuePage: "a page of \(Self.pageLength) values, µs"
    case .allValues: "all values, ms"
    case .oneKey: "\(Self.tasksOnOneKey) tasks that read and write one key, µs each"
    case .count: "a count of the keys before a key, µs"
    case .put: "a lone put, µs"
    case .delete: "a lone delete, µs"
    case .memory: isEmbedded ? "memory for the keys, or the file, MiB" : "the server's memory, MiB"
    case .snapshot: "snapshot save, ms"
    case .opening: isEmbedded ? "opening, ms" : "a restart after a kill, ms"
    case .deletion: "the pause of writes while all keys are deleted, ms"
    case .import: "metadata import of all keys, ms"
    }
  }

  func goal(in workload: CallWorkload, through interface: CallInterface) -> CallGoal? {
    switch (interface, self) {
    case (.embedded, _): embeddedGoal(in: workload)
    case (.http, .allValues), (.aionctl, .snapshot): .ratio(1.5)
    case (.aionctl, .import): .ofAnotherRun("a third of 0.7.0's time")
    case (.released, _): .ratio(3)
    default: nil
    }
  }

  private func embeddedGoal(in workload: CallWorkload) -> CallGoal? {
    switch self {
    case .load: .ratio(1.7)
    case .get, .keyPage: .ratio(2)
    case .readFour: .ratio(1.5)
    case .valuePage, .allValues: .ratio(1)
    case .oneKey: .ratio(0.8)
    case .count, .put, .delete, .snapshot, .import: nil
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

  func isMet(by ours: Sample, ratio: Sample?) -> Bool? {
    switch self {
    case .ratio(let least): ratio.map { $0.median >= least }
    case .atMost(let most): ours.median <= Double(most)
    case .ofAnotherRun: nil
    }
  }
}
