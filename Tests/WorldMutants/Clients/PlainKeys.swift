import AionModel

/// The model against which calls are checked: a dictionary, on which one call runs at a time.
struct PlainKeys: Equatable, Sendable {
  /// What a call does if it runs alone.
  struct Run {
    var after: PlainKeys
    /// One for each step; nil if an addition passes its bound, which refuses the whole call.
    var answers: [[String]]?
    /// The keys on which the answers depend.
    var read: Set<String> = []
  }

  private var values: [String: Int] = [:]

  init(of state: ClusterSnapshot) {
    for key in KeyStep.keys {
      let value = state.metadata(Array(key.utf8), in: .cluster)?.value
      values[key] = value.flatMap { Int(String(decoding: $0, as: UTF8.self)) }
    }
  }

  func words(under prefix: String = "") -> [String] {
    words(of: KeyStep.keys.filter { $0.hasPrefix(prefix) && values[$0] != nil })
  }

  func run(_ call: KeyCall) -> Run {
    var run = Run(after: self)
    var answers: [[String]] = []
    for step in call.steps {
      guard let answer = run.after.apply(step, after: answers, reading: &run.read) else {
        return Run(after: self)
      }
      // In a transaction, an addition does not tell its sum.
      answers.append(call.isTransaction && !step.written.isEmpty ? [] : answer)
    }
    run.answers = answers
    return run
  }

  private mutating func apply(
    _ step: KeyStep, after answers: [[String]], reading read: inout Set<String>
  ) -> [String]? {
    switch step {
    case .get(let key):
      read.insert(key)
      return words(of: [key])
    case .getMany(let keys):
      read.formUnion(keys)
      return words(of: keys)
    case .list(let bounds, let isReversed, let limit):
      var found: [String] = []
      for key in isReversed ? bounds.keys.reversed() : bounds.keys where found.count < limit {
        read.insert(key)
        if values[key] != nil { found.append(key) }
      }
      return words(of: found)
    case .count(let bounds):
      read.formUnion(bounds.keys)
      return ["\(bounds.keys.count { values[$0] != nil })"]
    case .put(let key, let serial, _): values[key] = KeyStep.value(serial: serial, after: answers)
    case .add(let amount, let key):
      let sum = values[key, default: 0] + amount
      guard amount > 0 ? sum <= KeyStep.sums.upperBound : sum >= KeyStep.sums.lowerBound else {
        return nil
      }
      values[key] = sum
      return words(of: [key])
    case .delete, .deleteAll: for key in step.written { values[key] = nil }
    }
    return []
  }

  private func words(of keys: [String]) -> [String] { keys.map { KeyStep.words($0, values[$0]) } }
}
