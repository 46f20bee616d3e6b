import Testing
import WorldMutants

@Suite("Simulation finds every planted bug")
struct PlantedBugTests {
  @Test("The sources contain what each mutant replaces, and each mutant has a test")
  func mutantsAreInPlace() {
    #expect(
      Mutant.stale.isEmpty, "the source has changed; correct Tests/WorldMutants/Mutants.txt")
    #expect(Set(PlantedBug.all.map(\.mutant)) == Set(Mutant.allCases))
    #expect(PlantedBug.all.count >= 15)
  }

  @Test("The simulation finds it within its number of seeds", arguments: PlantedBug.all)
  func isFound(_ bug: PlantedBug) throws {
    let found = (1...bug.seeds).first { bug.family.violation(seed: $0, mutant: bug.mutant) != nil }
    let seed = try #require(
      found, "\(bug.seeds) seeds of the family \(bug.family) do not find \(bug.mutant)")
    let violation = bug.family.violation(seed: seed, mutant: nil)
    #expect(violation == nil, "seed \(seed) of the family \(bug.family) fails without a mutant")
  }
}
