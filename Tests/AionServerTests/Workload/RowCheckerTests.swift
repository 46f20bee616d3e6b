import ClusterRig
import Testing

@Suite("The checkers of listings and observers")
struct RowCheckerTests {
  private let versions = WriteBounds(after: .acknowledged, .unknown)

  private func list(_ rows: [VersionedRows.Row]) -> String? {
    var checker = ListingChecker()
    checker.versions = versions
    return rejection { try checker.check(rows, floor: versions.least) }
  }

  @Test("A listing passes with and without the unknown write", arguments: [1, 2])
  func rightListing(version: Int) {
    #expect(list(VersionedRows.rows(of: version)) == nil)
  }

  @Test("A listing must not mix two states, lack a row, or be out of order")
  func torn() {
    let first = VersionedRows.rows(of: 1)
    let mixed = Array(first.prefix(2)) + VersionedRows.rows(of: 2).dropFirst()
    #expect(list(mixed) == "the rows 1=1 2=1 3=2 4=2 5=2 6=2 7=2 are of no state")
    #expect(list(Array(first.prefix(2))) == "the rows 1=1 2=1 are of no state")
    #expect(list(first.reversed()) == "the rows 6=1 5=1 4=1 3=1 2=1 1=1 are of no state")
  }

  @Test("A listing must not be stale, or show more writes than were sent")
  func outOfBounds() {
    #expect(list([]) == "an answer shows 0 writes, but 1 had applied before")
    #expect(
      list(VersionedRows.rows(of: 3)) == "an answer shows 3 writes, but at most 2 can have applied")
  }

  private func observer(after seen: [Int]) throws -> ObservationChecker {
    var checker = ObservationChecker()
    checker.versions = versions
    for version in seen { try checker.check(VersionedRows.rows(of: version), of: 0) }
    return checker
  }

  @Test("An observer may lag, repeat a state, and skip one")
  func rightObserver() throws {
    var checker = try observer(after: [0, 0, 2])
    try checker.check(VersionedRows.rows(of: 1), of: 1)
    #expect(checker.has(0, reached: 2))
    #expect(!checker.has(1, reached: 2))
  }

  @Test("An observer must not go back, or see a state that was never written")
  func wrongObserver() throws {
    #expect(
      rejection { _ = try observer(after: [2, 1]) } == "observer 0 went back from version 2 to 1")
    #expect(
      rejection { _ = try observer(after: [3]) }
        == "an answer shows 3 writes, but at most 2 can have applied")
    var checker = try observer(after: [])
    let half = rejection { try checker.check([("1", 1)], of: 0) }
    #expect(half == "the rows 1=1 are of no state")
  }

  @Test("An observer may end only before its first element")
  func ended() throws {
    let checker = try observer(after: [0])
    #expect(rejection { try checker.checkEnd(of: 1, "early") } == nil)
    #expect(rejection { try checker.checkEnd(of: 0, "early") } == "observer 0 ended early")
  }
}
