import AionCatalog
import Testing

@Suite("The keys of databases and roles")
struct FoldedNameTests {
  @Test("Names compare by their bytes, short and long ones alike; only ASCII has no case")
  func order() {
    let endings = ["", "\0", "a", "A", "b", "\u{E9}", "e\u{301}", "\u{C9}"]
    let names = [0, 7, 13, 14, 15, 24].flatMap { count in
      endings.map { String(repeating: "x", count: count) + $0 }
    }
    func bytes(_ name: String) -> [UInt8] { name.utf8.map { 0x41...0x5A ~= $0 ? $0 + 0x20 : $0 } }
    let wrong = names.flatMap { left in
      names.filter { right in
        (FoldedName(left) == FoldedName(right)) != (bytes(left) == bytes(right))
          || (FoldedName(left) < FoldedName(right))
            != bytes(left).lexicographicallyPrecedes(bytes(right))
      }.map { [left, $0] }
    }
    #expect(wrong.isEmpty)
  }
}
