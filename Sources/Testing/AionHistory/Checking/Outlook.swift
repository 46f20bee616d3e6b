/// What later operations need from a state. This is known before the search, because the history is
/// complete.
struct Outlook {
  /// For each operation: the mark that it needs, and the change that it makes.
  private(set) var completionNeeds: [Int64?]
  private(set) var completionChanges: [MarkChange]
  private(set) var indeterminateChanges: [MarkChange]
  /// For each completed operation: the next one that needs a mark, itself included.
  private(set) var nextNeed: [Int]

  /// By mark: the invocations of the operations that need it, in ascending order.
  private var needs: [Int64: [Int]] = [:]
  private var lastNeed: [Int64: Int] = [:]
  private var neededByIndeterminates: Set<Int64> = []
  private var sources: [Int64: Int] = [:]
  private var indeterminates: [Int64: [Int]] = [:]
  private var hasUnknown = false

  init<Model: SequentialModel>(_ prepared: PreparedOperations<Model.Effect>, model: Model) {
    completionNeeds = prepared.completions.map { model.needs($0.effect) }
    completionChanges = prepared.completions.map { model.changes($0.effect) }
    indeterminateChanges = prepared.indeterminates.map { model.changes($0.effect) }
    nextNeed = Array(repeating: completionNeeds.count, count: completionNeeds.count + 1)
    for (place, need) in completionNeeds.enumerated().reversed() {
      nextNeed[place] = need == nil ? nextNeed[place + 1] : place
    }
    for (place, need) in completionNeeds.enumerated() {
      guard let need else { continue }
      needs[need, default: []].append(prepared.completions[place].invoked)
      lastNeed[need] = place
    }
    neededByIndeterminates = Set(prepared.indeterminates.compactMap { model.needs($0.effect) })
    for mark in needs.keys { needs[mark]?.sort() }
    for change in completionChanges + indeterminateChanges {
      switch change {
      case .none: break
      case .to(let mark): sources[mark, default: 0] += 1
      case .unknown: hasUnknown = true
      }
    }
    for (place, change) in indeterminateChanges.enumerated() {
      if case .to(let mark) = change { indeterminates[mark, default: []].append(place) }
    }
  }

  /// Sets the mark of the state from which a search begins.
  mutating func begin(with mark: Int64?) {
    if let mark { sources[mark, default: 0] += 1 }
  }

  mutating func end(with mark: Int64?) {
    if let mark { sources[mark, default: 0] -= 1 }
  }

  /// Whether the first state or any operation can have led to the mark.
  func hasSource(_ mark: Int64) -> Bool { hasUnknown || sources[mark, default: 0] > 0 }

  /// The number of events of the history that the search looks ahead. The end of a contradiction is
  /// at most this far behind the place where a search gets stuck.
  static let horizon = 128

  /// Whether no operation can lead back to the mark, although an operation that is invoked soon
  /// after `time` needs it.
  func mustNotLeave(_ mark: Int64, at time: Int) -> Bool {
    guard !hasUnknown, sources[mark] == 1, let needs = needs[mark] else { return false }
    var range = 0..<needs.count
    while !range.isEmpty {
      let middle = range.lowerBound + range.count / 2
      range = needs[middle] <= time ? middle + 1..<range.upperBound : range.lowerBound..<middle
    }
    let next = range.lowerBound
    return next < needs.count && needs[next] <= time + Outlook.horizon
  }

  /// Whether this completed operation, a later one, or an indeterminate one needs the mark.
  func isNeeded(_ mark: Int64, from completion: Int) -> Bool {
    lastNeed[mark] ?? -1 >= completion || neededByIndeterminates.contains(mark)
  }

  /// The indeterminate operations that lead to the mark, in the order of their invocations; nil if
  /// any operation may lead to it.
  func indeterminates(leadingTo mark: Int64) -> [Int]? {
    hasUnknown ? nil : indeterminates[mark] ?? []
  }
}
