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
  func isFound(_ bug: PlantedBug) {
    for seed in 1...bug.seeds
    where bug.family.violation(seed: seed, mutant: bug.mutant) != nil { return }
    Issue.record("\(bug.seeds) seeds of the family \(bug.family) do not find \(bug.mutant)")
  }

  @Test("Without a mutant the same seeds violate nothing", arguments: ScenarioFamily.allCases)
  func nothingIsFoundWithoutMutant(_ family: ScenarioFamily) {
    let seeds = PlantedBug.all.filter { $0.family == family }.map(\.seeds).max() ?? 1
    for seed in 1...seeds {
      let violation = family.violation(seed: seed, mutant: nil)
      #expect(violation == nil, "seed \(seed) of the family \(family.rawValue)")
    }
  }
}
