import AionServer
import Foundation
import Testing

@Suite("Keys of parts")
struct KeyPartTests {
  private static let names = [
    "", "\0", " ", ",", ",/", ",2C", "a", "a\0", "a b", "a,", "a,/", "a,/b", "a-b", "a.b", "a/",
    "a/b",
    "a0", "ab", "a\u{301}", "ü",
  ]
  private static let integers: [Int] = [.min, -1_000, -10, -9, -1, 0, 1, 9, 10, 1_000, .max]

  private func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }

  @Test("The stored form is readable, and never changes")
  func form() {
    let own = numbers.within("sales/eu", "my table", 7)
    #expect(own.prefix == "n/sales/eu,/my,20table,/00000000000000000007,/")
    #expect(String(keyParts: "a,b", -42) == "a,2Cb,/-99999999999999999958")
    #expect(UInt64.max.keyText == "18446744073709551615")
  }

  @Test("Keys sort as their parts do, and give their parts back")
  func order() throws {
    var last: [UInt8] = []
    for name in Self.names {
      for number in Self.integers {
        let key = String(keyParts: name, number)
        #expect(last.lexicographicallyPrecedes(key.utf8), "\(key.debugDescription)")
        last = bytes(key)
        let parts = try #require(key.keyParts(String.self, Int.self))
        #expect(bytes(parts.0) == bytes(name))
        #expect(parts.1 == number)
      }
    }
  }

  @Test("No part reaches into the keys of another")
  func isolation() {
    for own in Self.names {
      for other in Self.names where bytes(other) != bytes(own) {
        let prefix = bytes(numbers.within(own).prefix)
        #expect(!bytes(numbers.within(other, "b").prefix).starts(with: prefix))
        #expect(!bytes("n/" + String(keyParts: other)).starts(with: prefix))
      }
    }
  }

  @Test("A key of other parts gives none")
  func otherParts() {
    let key = String(keyParts: "a", 300)
    #expect(key.keyParts(String.self) == nil)
    #expect(key.keyParts(Int.self, Int.self) == nil)
    #expect(key.keyParts(String.self, Int.self, Int.self) == nil)
    #expect("a,".keyParts(String.self) == nil)
    for text in ["42", "+0000000000000000042", "-00000000000000000000", "18446744073709551615"] {
      #expect(Int(keyText: text) == nil, "\(text)")
    }
  }

  @Test("Every call takes a number, and a string keeps its bytes")
  func calls() async throws {
    let (plane, id) = (InMemoryControlPlane(), UUID())
    try await plane.put(1, at: 10, in: numbers)
    try await plane.put(2, at: "a b,/c", in: numbers)
    try await plane.atomically { edit in
      try edit.put(await edit.get(10, from: numbers) ?? 0, at: 9, in: numbers)
      try edit.put(3, at: id, in: numbers.within("x"))
      try edit.delete(10, from: numbers)
    }
    #expect(try await plane.get(9, from: numbers) == 1)
    #expect(try await plane.observe(9, in: numbers).first { _ in true } == 1)
    #expect(try await plane.delete(id, from: numbers.within("x")))
    #expect(try words(plane.snapshot().list(numbers)) == "00000000000000000009=1 a b,/c=2")
  }
}
