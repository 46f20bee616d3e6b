/// The smallest set of operations that shows why a history has no order.
///
/// The window ends with the operation that cannot be placed. It begins as late as possible, so that
/// there is no order whatever state the object had before. Operations that the contradiction does
/// not need are then released: they may take effect at any time, or never.
struct Window<Model: SequentialModel> {
  typealias Completion = PreparedOperations<Model.Effect>.Completion
  typealias Indeterminate = PreparedOperations<Model.Effect>.Indeterminate

  private var search: Search<Model>
  /// The completed operations, in the order of their returns.
  private(set) var completions: [Completion] = []
  /// The operations that may have taken effect during the window.
  private(set) var indeterminates: [Indeterminate] = []
  /// The number of operations before the window that the contradiction needs, too. It is 0 unless
  /// the contradiction is too large to be narrowed down.
  private(set) var hidden = 0
  /// The possible states before the window, as sorted texts.
  private(set) var before: [String] = []

  /// The limit for a search within a window. If it is reached, the window counts as having no
  /// contradiction.
  private static var limit: Int { 20_000 }
  /// The maximum number of completed operations in a window.
  private static var longest: Int { 64 }
  private static var shownAtLeast: Int { 16 }
  private static var everyStateLimit: Int { 20_000 }

  /// Makes the window for a search that has found no order.
  init(of stuck: Search<Model>) {
    search = Search(
      model: stuck.model, prepared: stuck.prepared, from: [stuck.model.initialState],
      limit: Window.limit)
    search.looksAhead = false
    let outcome = search.run()
    if case .stuck(let last) = outcome {
      let all = search.states(before: 0...last)
      narrow(
        before: last,
        from: all.count <= 512 ? Array(all) : Array(search.states(before: max(0, last - 64)...last))
      )
    } else if case .stuck(let last) = stuck.outcome {
      narrow(stalledAt: last)
    }
    guard completions.isEmpty, case .stuck(let last) = stuck.outcome else { return }
    hidden = max(0, last + 1 - Window.shownAtLeast)
    completions = Array(search.prepared.completions[hidden...last])
  }

  /// Makes a window for a search that has not ended; nil if there is no contradiction near this
  /// completed operation, whatever state the object had before.
  init?(of stalled: Search<Model>, at place: Int) {
    search = stalled
    narrow(stalledAt: place)
    if completions.isEmpty { return nil }
  }

  /// The search may have looked ahead, so the contradiction may end some way behind `place`.
  private mutating func narrow(stalledAt place: Int) {
    guard let states = search.everyState, states.count <= Window.everyStateLimit else {
      return
    }
    // Small windows are tried first. In a large one the search may reach its limit before it proves
    // the contradiction.
    for (size, more) in [(1, 0), (8, 0), (16, 0), (16, 32), (32, 64), (64, Outlook.horizon)] {
      let first = max(0, place + 1 - size)
      let farthest = min(search.prepared.completions.count - 1, place + more)
      guard isContradiction(first: first, last: farthest, from: states) else { continue }
      let last = (place..<farthest).partitioningPlace {
        isContradiction(first: first, last: $0, from: states)
      }
      narrow(before: last, from: states)
      return
    }
  }

  /// Finds the latest beginning with which the window still has a contradiction.
  private mutating func narrow(before last: Int, from states: [Model.State]) {
    let sizes = 1..<min(last + 1, Window.longest)
    var size = sizes.partitioningPlace {
      isContradiction(first: last + 1 - $0, last: last, from: states)
    }
    if size == sizes.upperBound, !isContradiction(first: last + 1 - size, last: last, from: states)
    {
      size = last + 1
    }
    let states = size == last + 1 ? [search.model.initialState] : states
    (completions, indeterminates) = operations(first: last + 1 - size, last: last)
    before = states.map(search.model.describe).sorted()
    dropUnneeded(of: states)
  }

  private func isContradiction(first: Int, last: Int, from states: [Model.State]) -> Bool {
    let (completions, indeterminates) = operations(first: first, last: last)
    return isContradiction(completions, indeterminates, from: states)
  }

  private func operations(first: Int, last: Int) -> ([Completion], [Indeterminate]) {
    let prepared = search.prepared
    let begin = first == 0 ? -1 : prepared.completions[first - 1].returned
    let end = prepared.completions[last].returned
    var completions: [Completion] = []
    var indeterminates = prepared.indeterminates.filter { $0.invoked < end }
    for completion in prepared.completions[first...] where completion.invoked < end {
      // The operation may have taken effect before the window, or after it.
      let isSure = completion.invoked > begin && completion.returned <= end
      if isSure {
        completions.append(completion)
      } else if !completion.isRead {
        indeterminates.append(Indeterminate(completion))
      }
    }
    return (completions, indeterminates)
  }

  private func isContradiction(
    _ completions: [Completion], _ indeterminates: [Indeterminate], from states: [Model.State]
  ) -> Bool {
    guard !completions.isEmpty,
      let prepared = PreparedOperations(completions: completions, indeterminates: indeterminates)
    else {
      return false
    }
    var search = Search(
      model: search.model, prepared: prepared, from: states,
      limit: Window.limit + 20 * states.count)
    if case .stuck = search.run() { return true }
    return false
  }

  /// Releases the operations that the contradiction does not need, from the oldest on. The last one
  /// stays.
  private mutating func dropUnneeded(of states: [Model.State]) {
    guard completions.count <= Window.longest else { return }
    for completion in completions.dropLast() {
      let others = completions.filter { $0.operation != completion.operation }
      var free = Indeterminate(completion)
      free.invoked = -1
      let more = completion.isRead ? indeterminates : indeterminates + [free]
      guard isContradiction(others, more, from: states) else { continue }
      (completions, indeterminates) = (others, more)
    }
  }
}

extension PreparedOperations.Indeterminate {
  fileprivate init(_ completion: PreparedOperations.Completion) {
    self.init(
      effect: completion.effect, operation: completion.operation, invoked: completion.invoked)
  }
}

extension Window {
  /// The maximum number of indeterminate operations that are shown.
  private static var shownIndeterminates: Int { 6 }

  func explanation(key: HistoryKey, operations: [HistoryOperation]) -> String {
    guard let last = completions.last, let first = completions.map(\.invoked).min() else {
      return ""
    }
    let open = indeterminates.filter { $0.invoked > first }.prefix(Window.shownIndeterminates)
    let shown = completions.map(\.operation) + open.map(\.operation)
    var timeline = Timeline()
    for place in shown { timeline.add(operations[place], end: last.returned) }
    var lines = ["\(key): no order explains \(whatFollows)."]
    lines += timeline.lines
    let others = indeterminates.count - open.count
    if others > 0 {
      lines.append("Nor do the \(others) others help that may have happened at that time.")
    }
    return lines.joined(separator: "\n")
  }

  private var whatFollows: String {
    if hidden > 0 { return "\(hidden) operations and these, all together" }
    let these = completions.count == 1 ? "this operation" : "these \(completions.count) operations"
    return these + whatItWas
  }

  private var whatItWas: String {
    switch before.count {
    case 1: ", if it was \(before[0]) before"
    case 2...8: ", whether it was \(before.joined(separator: " or ")) before"
    default: ", whichever of \(before.count) states it was in before"
    }
  }
}

extension Range<Int> {
  /// The first element for which `holds` is true, if it is also true for all elements after that;
  /// the end of the range if there is none.
  fileprivate func partitioningPlace(_ holds: (Int) -> Bool) -> Int {
    var range = self
    while !range.isEmpty {
      let middle = range.lowerBound + range.count / 2
      range = holds(middle) ? range.lowerBound..<middle : middle + 1..<range.upperBound
    }
    return range.lowerBound
  }
}
