import AionCatalog
import AionModel
import AionSimulation
import Testing

@Suite("The checker of sequences")
struct GivenNumbersTests {
  @Test("It complains only of a number that one sequence has given twice")
  func twice() {
    var given = GivenNumbers()
    func complains(ofTen name: UInt8, from first: Int) -> Bool {
      let applied = Applied(
        index: 1, catalogVersion: 0, placementEpoch: 0, outcomes: [.reserved(first: first)],
        hasChanges: true)
      return given.note(CommandBatch(.reserveNumbers([name], count: 10)), applied) != nil
    }
    #expect(!complains(ofTen: 1, from: 11))
    #expect(!complains(ofTen: 1, from: 1))
    #expect(!complains(ofTen: 2, from: 1))
    #expect(complains(ofTen: 1, from: 20))
  }
}
