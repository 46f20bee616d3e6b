import Foundation
import Testing
import WorldMutants

/// Counts the seeds for `PlantedBug.all`, and prints each number as that list has it:
///
///     AION_MUTANTS=triesOneAddressOnly,joinsOnlyOnce AION_SEEDS=300 \
///       tools/test optimized only WorldMutantTests --filter SeedCountTests
@Suite("The number of seeds that find a planted bug")
struct SeedCountTests {
  private static let environment = ProcessInfo.processInfo.environment
  private static let asked = PlantedBug.all.filter { bug in
    environment["AION_MUTANTS"]?.split(separator: ",").contains { $0 == bug.mutant.rawValue }
      ?? false
  }

  @Test("Some of the seeds find it", .enabled(if: !asked.isEmpty), arguments: asked)
  func count(_ bug: PlantedBug) {
    let seeds = Self.environment["AION_SEEDS"].flatMap { UInt64($0) } ?? 300
    var (missed, longest): (UInt64, UInt64) = (0, 0)
    for seed in 1...seeds {
      missed = bug.family.violation(seed: seed, mutant: bug.mutant) == nil ? missed + 1 : 0
      longest = max(longest, missed)
    }
    print("PlantedBug(.\(bug.mutant), .\(bug.family), seeds: \(max(3, longest * 3 / 2))),")
    #expect(longest < seeds, "no seed finds \(bug.mutant)")
  }
}
