import AionCluster
import Testing

@Suite("When free memory goes back to the system")
struct ShrinkingStateTests {
  @Test(
    "Once for each loss of half the state and 16 MiB, after the deletions have ended",
    arguments: [
      ([100, 40, 1, 1, 1], [3]), ([100, 60, 60, 45, 45], [4]), ([10, 0, 0], []),
      ([40, 1, 1, 50, 2, 3], [2, 5]),
    ] as [([Int], [Int])])
  func returns(mebibytes: [Int], expected: [Int]) {
    var state = ShrinkingState(from: .zero)
    #expect(mebibytes.indices.filter { state.hasHalved(at: .mebibytes(mebibytes[$0])) } == expected)
  }
}
