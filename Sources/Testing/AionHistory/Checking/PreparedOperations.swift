/// The operations on one object, prepared for the search.
///
/// A completed operation took effect between its invocation and its return. An indeterminate
/// operation took effect at any time after its invocation, or never. Failed operations are left
/// out, and so are indeterminate ones that change nothing.
struct PreparedOperations<Effect: Hashable> {
  struct Completion {
    var effect: Effect
    /// The index of the operation in the history.
    var operation: Int
    var invoked: Int
    var returned: Int
    var isRead: Bool
    /// The bit of the operation in a configuration. No other operation has it between invocation
    /// and return.
    var slot: Int
  }

  struct Indeterminate {
    var effect: Effect
    var operation: Int
    var invoked: Int
    /// The previous indeterminate operation with the same effect. The search uses it first.
    var predecessor: Int?
  }

  /// In the order of their returns.
  private(set) var completions: [Completion] = []
  /// In the order of their invocations.
  private(set) var indeterminates: [Indeterminate] = []
  /// For each completed operation: those that were invoked before its return, and returned after
  /// it.
  private(set) var concurrent: [[Int32]] = []
  /// For each completed operation: the number of indeterminate ones that were invoked before its
  /// return.
  private(set) var indeterminatesBefore: [Int] = []

  static var slots: Int { 128 }

  /// nil if more operations are in flight at the same time than there are slots.
  init?(completions: [Completion], indeterminates: [Indeterminate]) {
    self.completions = completions.sorted { $0.returned < $1.returned }
    self.indeterminates = indeterminates.sorted { $0.invoked < $1.invoked }
    linkPredecessors()
    guard assignSlots() else { return nil }
    var known = 0
    for completion in self.completions {
      while known < indeterminates.count, self.indeterminates[known].invoked < completion.returned {
        known += 1
      }
      indeterminatesBefore.append(known)
    }
  }

  private mutating func linkPredecessors() {
    var newest: [Effect: Int] = [:]
    for place in indeterminates.indices {
      indeterminates[place].predecessor = newest[indeterminates[place].effect]
      newest[indeterminates[place].effect] = place
    }
  }

  private mutating func assignSlots() -> Bool {
    let invocations = completions.indices.sorted {
      completions[$0].invoked < completions[$1].invoked
    }
    var next = 0
    var free = Array((0..<Self.slots).reversed())
    var inFlight: [Int32] = []
    for place in completions.indices {
      while next < invocations.count,
        completions[invocations[next]].invoked < completions[place].returned
      {
        guard let slot = free.popLast() else { return false }
        completions[invocations[next]].slot = slot
        inFlight.append(Int32(invocations[next]))
        next += 1
      }
      inFlight.removeAll { $0 == place }
      free.append(completions[place].slot)
      concurrent.append(inFlight.sorted())
    }
    return true
  }
}
