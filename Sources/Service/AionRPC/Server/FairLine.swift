/// A line in which the credentials take turns. Those of one credential keep their order.
struct FairLine<Waiter> {
  /// The keys of `waiters`, in the order of their turns.
  private var turns: ArraySlice<String> = []
  private var waiters: [String: ArraySlice<Waiter>] = [:]

  var isEmpty: Bool { turns.isEmpty }
  var count: Int { waiters.values.reduce(0) { $0 + $1.count } }

  mutating func append(_ waiter: Waiter, of credential: String) {
    if waiters[credential] == nil { turns.append(credential) }
    waiters[credential, default: []].append(waiter)
  }

  mutating func popFirst() -> Waiter? {
    guard let credential = turns.popFirst() else { return nil }
    let first = waiters[credential]?.popFirst()
    if waiters[credential]?.isEmpty == true {
      waiters[credential] = nil
    } else {
      turns.append(credential)
    }
    return first
  }

  mutating func removeAll(of credential: String, where isGone: (Waiter) -> Bool) {
    waiters[credential]?.removeAll(where: isGone)
    guard waiters[credential]?.isEmpty == true else { return }
    waiters[credential] = nil
    turns.removeAll { $0 == credential }
  }
}
