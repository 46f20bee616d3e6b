import ClusterRig
import Testing

@Suite("The checker of a queue")
struct QueueCheckerTests {
  /// Pushes the items 1, 2, … one after the other, and then pops.
  private func run(pushes: [WriteResult], pops: [(WriteResult, Int?)]) -> String? {
    var checker = QueueChecker()
    return rejection {
      for result in pushes {
        let item = checker.beginPush()
        try checker.endPush(of: item, result)
      }
      for (result, item) in pops {
        let pop = checker.beginPop()
        try checker.endPop(pop, result, item: item)
      }
    }
  }

  @Test("An unknown push may apply late or never")
  func unknownPush() {
    let pushes: [WriteResult] = [.unknown, .acknowledged]
    #expect(run(pushes: pushes, pops: [(.acknowledged, 2), (.acknowledged, 1)]) == nil)
    #expect(run(pushes: pushes, pops: [(.acknowledged, 2), (.acknowledged, nil)]) == nil)
  }

  @Test("An unknown pop excuses one missing item, and no more")
  func unknownPop() {
    let pops: [(WriteResult, Int?)] = [(.unknown, nil), (.acknowledged, nil)]
    #expect(run(pushes: [.acknowledged], pops: pops) == nil)
    #expect(
      run(pushes: [.acknowledged, .acknowledged], pops: pops)
        == "a pop found no item, but [1, 2] were pushed before")
  }

  @Test("A refused pop excuses no missing item")
  func lost() {
    let text = run(pushes: [.acknowledged], pops: [(.refused, nil), (.acknowledged, nil)])
    #expect(text == "a pop found no item, but [1] were pushed before")
  }

  @Test("Without an order, an item may overtake another, but none may be lost")
  func unordered() throws {
    var checker = QueueChecker(isOrdered: false)
    for _ in 0..<2 { try checker.endPush(of: checker.beginPush(), .acknowledged) }
    try checker.endPop(checker.beginPop(), .acknowledged, item: 2)
    let text = rejection { try checker.endPop(checker.beginPop(), .acknowledged, item: nil) }
    #expect(text == "a pop found no item, but [1] were pushed before")
  }

  @Test("An item must not overtake an earlier one")
  func order() {
    let text = run(pushes: [.acknowledged, .acknowledged], pops: [(.acknowledged, 2)])
    #expect(text == "a pop found item 2, but [1] were pushed before")
  }

  @Test("An item must not come out twice, or after its push was refused")
  func surplus() {
    let text = "item 1 was popped twice, or never pushed"
    #expect(run(pushes: [.acknowledged], pops: [(.acknowledged, 1), (.acknowledged, 1)]) == text)
    #expect(run(pushes: [.refused], pops: [(.acknowledged, 1)]) == text)
  }

  @Test("Calls that overlap have no order")
  func overlapping() throws {
    var checker = QueueChecker()
    let early = checker.beginPop()
    let first = checker.beginPush()
    let second = checker.beginPush()
    try checker.endPush(of: first, .acknowledged)
    try checker.endPop(early, .acknowledged, item: nil)
    for item in [second, first, nil] {
      let pop = checker.beginPop()
      try checker.endPop(pop, .acknowledged, item: item)
    }
    try checker.endPush(of: second, .acknowledged)
  }

  @Test("A push must not be refused after its item has come out")
  func refusedLate() throws {
    var checker = QueueChecker()
    let item = checker.beginPush()
    let pop = checker.beginPop()
    try checker.endPop(pop, .acknowledged, item: item)
    let text = rejection { try checker.endPush(of: item, .refused) }
    #expect(text == "item 1 was popped, but its push was refused")
  }
}
