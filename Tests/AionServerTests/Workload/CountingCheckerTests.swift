import ClusterRig
import Testing

@Suite("The checkers of transfers, additions and sequences")
struct CountingCheckerTests {
  @Test("A write with an unknown outcome may have applied or not", arguments: [1, 2])
  func unknown(count: Int) throws {
    var bounds = WriteBounds(after: .acknowledged, .unknown, .refused)
    try bounds.check(count, floor: bounds.least)
  }

  @Test("A read need not show a write that was acknowledged after the read began")
  func overlapping() throws {
    var bounds = WriteBounds()
    let floor = bounds.least
    bounds.begin()
    bounds.end(.acknowledged)
    try bounds.check(0, floor: floor)
  }

  @Test("A write with an unknown outcome that was read once must stay")
  func seenOnce() throws {
    var bounds = WriteBounds(after: .unknown)
    try bounds.check(1, floor: 0)
    let text = rejection { try bounds.check(0, floor: bounds.least) }
    #expect(text == "an answer shows 0 writes, but 1 had applied before")
  }

  /// Audits two accounts after an acknowledged, an unknown and a refused transfer.
  private func audit(balances: [Int], transfers: [Int]) -> String? {
    var checker = TransferChecker()
    checker.transfers = WriteBounds(after: .acknowledged, .unknown, .refused)
    let accounts = zip(balances, transfers).map {
      TransferChecker.Account(balance: $0, transfers: $1)
    }
    return rejection { try checker.check(accounts, floor: checker.transfers.least) }
  }

  @Test("An audit passes with and without the unknown transfer", arguments: [1, 2])
  func rightAudit(count: Int) {
    #expect(audit(balances: [-5, 5], transfers: [count, count]) == nil)
  }

  @Test("An audit fails for lost money, and for a half, a lost and a surplus transfer")
  func wrongAudits() {
    #expect(
      audit(balances: [-5, 3], transfers: [1, 1]) == "the balances add up to -2, and not to 0")
    #expect(audit(balances: [-5, 5], transfers: [2, 1]) == "an audit shows half of a transfer")
    #expect(
      audit(balances: [], transfers: []) == "an answer shows 0 writes, but 1 had applied before")
    #expect(
      audit(balances: [-5, 5], transfers: [3, 3])
        == "an answer shows 3 writes, but at most 2 can have applied")
  }

  /// Makes one addition after the other. Nil stands for an unknown outcome.
  private func add(returning sums: [Int?]) -> String? {
    var checker = AdditionChecker()
    return rejection {
      for sum in sums {
        let floor = checker.beginAddition()
        try checker.endAddition(sum == nil ? .unknown : .acknowledged, sum: sum, floor: floor)
      }
    }
  }

  @Test("An unknown addition may apply at once, later, or never")
  func rightSums() {
    #expect(add(returning: [1, nil, 3]) == nil)
    #expect(add(returning: [1, nil, 2, 4]) == nil)
    #expect(add(returning: [1, nil, 2, 3]) == nil)
  }

  @Test("Additions that overlap may be answered in any order")
  func overlappingSums() throws {
    var checker = AdditionChecker()
    let first = checker.beginAddition()
    let second = checker.beginAddition()
    try checker.endAddition(.acknowledged, sum: 2, floor: first)
    try checker.endAddition(.acknowledged, sum: 1, floor: second)
  }

  @Test("A sum must not repeat, fall, or count an addition twice")
  func wrongSums() {
    #expect(add(returning: [1, 1]) == "two additions returned 1")
    #expect(add(returning: [nil, 2, 1]) == "an answer shows 1 writes, but 3 had applied before")
    #expect(add(returning: [1, 3]) == "an answer shows 3 writes, but at most 2 can have applied")
  }

  private func draw(_ numbers: [(Int, String)]) -> String? {
    var checker = SequenceChecker(first: 10)
    return rejection { for (number, name) in numbers { try checker.check(number, of: name) } }
  }

  @Test("A sequence may have gaps and any order, and the numbers of another sequence")
  func rightNumbers() {
    #expect(draw([(42, "a"), (10, "a"), (10, "b")]) == nil)
  }

  @Test("A sequence must not repeat a number, or go below its start")
  func wrongNumbers() {
    #expect(draw([(10, "a"), (11, "a"), (10, "a")]) == "a gave 10 twice")
    #expect(draw([(9, "a")]) == "a gave 9, but starts at 10")
  }
}
