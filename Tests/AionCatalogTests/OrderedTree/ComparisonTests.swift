import AionCatalog
import AionModel
import Testing

@Suite("An ordered tree beside an earlier copy")
struct ComparisonTests {
  private typealias Tree = OrderedTree<Int, Int>

  /// The changes that the comparison reports, without unchanged elements; and the number of all
  /// elements that it reports.
  private func changes(_ old: Tree, _ new: Tree) -> (found: [[Int?]], given: Int) {
    var found: [[Int?]] = []
    var given = 0
    new.compare(with: old) { key, before, after in
      given += 1
      #expect(before == old[key] && after == new[key], "key \(key)")
      if before != after { found.append([before, after]) }
    }
    return (found, given)
  }

  private func expected(_ old: [Int: Int], _ new: [Int: Int]) -> [[Int?]] {
    Set(old.keys).union(new.keys).sorted().filter { old[$0] != new[$0] }.map { [old[$0], new[$0]] }
  }

  @Test("Every difference is given once, in order", arguments: 0..<12 as Range<UInt64>)
  func random(seed: UInt64) {
    var generator = SplitMix64(seed: seed)
    var tree = Tree()
    var reference: [Int: Int] = [:]
    let keys = [60, 800, 6_000][Int(seed % 3)]
    for round in 0..<20 {
      let before = (tree, reference)
      let isGrowing = round == 0 || Bool.random(using: &generator)
      let steps = round == 0 ? keys : [0, 1, 30, 1_000][Int.random(in: 0..<4, using: &generator)]
      for _ in 0..<steps {
        let key = Int.random(in: 0..<keys, using: &generator)
        let isKept = Int.random(in: 0..<10, using: &generator) < (isGrowing ? 8 : 2)
        reference[key] = isKept ? round : nil
        if isKept { tree.updateValue(round, forKey: key) } else { tree.removeValue(forKey: key) }
      }
      let found = changes(before.0, tree).found
      #expect(found == expected(before.1, reference), "seed \(seed), round \(round)")
    }
    let (all, none) = (changes(Tree(), tree).found, changes(tree, Tree()).found)
    #expect(all == expected([:], reference))
    #expect(none == expected(reference, [:]))
  }

  @Test("It costs what has changed, not what there is", arguments: [1_000, 100_000, 1_000_000])
  func cost(count: Int) {
    var builder = Tree.Builder()
    for key in 0..<count { _ = builder.append(key * 2, key) }
    let before = builder.finish()
    #expect(changes(before, before).given == 0)
    var after = before
    after.updateValue(-1, forKey: count)
    after.updateValue(-1, forKey: count + 1)
    after.removeValue(forKey: 0)
    let (found, given) = changes(before, after)
    #expect(found.count == 3)
    #expect(given < 200)
  }
}
