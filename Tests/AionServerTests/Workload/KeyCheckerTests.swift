import AionModel
import ClusterRig
import Testing

@Suite("The checkers of cancelled writes, expiring keys and fenced writes")
struct KeyCheckerTests {
  /// Puts a key, reads it, and lists all keys at the end.
  private func put(_ result: WriteResult, read: Bool, atEnd: Bool) -> String? {
    var checker = CancellationChecker()
    checker.notePut(of: "a", result)
    return rejection {
      try checker.check("a", isStored: read)
      try checker.check(all: atEnd ? ["a"] : [])
    }
  }

  @Test("A cancelled put may have applied or not", arguments: [true, false])
  func cancelled(isStored: Bool) {
    #expect(put(.unknown, read: isStored, atEnd: isStored) == nil)
  }

  @Test("A put must not apply after a refusal, or after a read that has not found it")
  func late() {
    let text = "key a is stored, but a refusal or a read had ruled that out"
    #expect(put(.unknown, read: false, atEnd: true) == text)
    #expect(put(.refused, read: true, atEnd: true) == text)
  }

  @Test("A put that was acknowledged or read must stay")
  func lost() {
    let text = "key a is missing, but was acknowledged or read before"
    #expect(put(.unknown, read: true, atEnd: false) == text)
    #expect(put(.acknowledged, read: false, atEnd: false) == text)
  }

  /// Key `a` has the value 1, which may expire at second 10. Perhaps 2 is then put for ever.
  private func expiring(thenPut result: WriteResult) -> ExpiryChecker {
    var checker = ExpiryChecker()
    checker.note(.init(value: 1, staysUntil: .seconds(10), mustGo: true), at: "a", .acknowledged)
    checker.note(.init(value: 2, staysUntil: nil, mustGo: false), at: "a", result)
    return checker
  }

  private func read(_ values: [Int?], at second: Int, after result: WriteResult) -> String? {
    var checker = expiring(thenPut: result)
    return rejection {
      for value in values {
        try checker.check(value.map { ["a": $0] } ?? [:], answeredAt: .seconds(second))
      }
    }
  }

  @Test("A key may go late, and an unknown put may have replaced it")
  func rightExpiry() {
    #expect(read([1, nil], at: 20, after: .refused) == nil)
    #expect(read([1, nil], at: 20, after: .unknown) == nil)
    #expect(read([2, 2], at: 20, after: .unknown) == nil)
  }

  @Test("A key must not go early, or for an expiry that a later put has ended")
  func early() {
    #expect(read([nil], at: 9, after: .refused) == "key a is gone before its time")
    #expect(read([nil], at: 20, after: .acknowledged) == "key a is gone before its time")
    #expect(read([2, nil], at: 20, after: .unknown) == "key a is gone before its time")
  }

  @Test("A value must not come back, or arrive after the read that has settled it")
  func back() {
    #expect(
      read([nil, 1], at: 20, after: .refused) == "key a has 1, which was replaced, refused or gone")
    #expect(
      read([1, 2], at: 20, after: .unknown) == "key a has 2, which was replaced, refused or gone")
  }

  @Test("The last check waits for a key with a short TTL until it is gone")
  func overdue() throws {
    var checker = expiring(thenPut: .refused)
    try checker.check(["a": 1], answeredAt: .seconds(20))
    #expect(checker.keysThatMustGo == ["a"])
    try checker.check([:], answeredAt: .seconds(21))
    #expect(checker.keysThatMustGo.isEmpty)
  }

  private func holds(_ indexes: LogIndex...) throws -> FencingChecker {
    var checker = FencingChecker()
    for index in indexes { try checker.noteTake(at: index) }
    return checker
  }

  @Test("The answer to a fenced write may arrive after the next holder has begun")
  func rightFence() throws {
    var checker = try holds(10, 20)
    try checker.check(21, under: 20)
    try checker.check(19, under: 10)
  }

  @Test("A fenced write must not apply after the next take, whichever is answered first")
  func afterRival() throws {
    let text = "a write under hold 10 applied at 21, after hold 20"
    var takeFirst = try holds(10, 20)
    #expect(rejection { try takeFirst.check(21, under: 10) } == text)
    var writeFirst = try holds(10)
    try writeFirst.check(21, under: 10)
    #expect(rejection { try writeFirst.noteTake(at: 20) } == text)
  }

  @Test("A fenced write must not apply before its hold, or after the hold's deletion")
  func outsideHold() throws {
    var checker = try holds(10)
    let before = rejection { try checker.check(9, under: 10) }
    #expect(before == "a write under hold 10 applied before it, at 9")
    checker.noteDeletion(of: 10)
    let after = rejection { try checker.check(12, under: 10) }
    #expect(after == "a write under hold 10 applied at 12, after its deletion")
  }

  @Test("Two holds must not have one index")
  func sameIndex() {
    #expect(rejection { _ = try holds(10, 10) } == "two holds were taken at 10")
  }
}
