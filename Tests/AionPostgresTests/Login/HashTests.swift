import AionHash
import AionPostgres
import Testing

@Suite("Hashes are those of the standards")
struct HashTests {
  private func hex(_ bytes: [UInt8]) -> String {
    bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
  }

  @Test(
    "SHA-256 of FIPS 180-4",
    arguments: [
      ("", "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"),
      ("abc", "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"),
      (
        "abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq",
        "248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1"
      ),
    ])
  func hash(text: String, expected: String) {
    #expect(hex(SHA256.hash(text.utf8)) == expected)
  }

  @Test("SHA-256 of a million letters")
  func long() {
    #expect(
      hex(SHA256.hash(repeatElement(UInt8(ascii: "a"), count: 1_000_000)))
        == "cdc76e5c9914fb9281a1c7e284d73e67f1809a48a497200e046d39ccc7112cd0")
  }

  @Test(
    "SHA-384 and SHA-512, around the length at which the padding takes another block",
    arguments: [
      (0, "e76f65fbd51ad2f14898b95b", "47417a81a538327af927da3e"),
      (111, "ffcdea0b8d8e58e8fdacc80a", "297b0eb7b2b4d60fc6b566a2"),
      (112, "e19119d8c31779a38f791fcd", "f58f130a407c8830604b70ca"),
      (1000, "c650cd3b61b16d3266ab8ced", "99727d3292a8d9d447709c97"),
    ])
  func wide(count: Int, endOf384: String, endOf512: String) {
    let bytes = [UInt8](repeating: UInt8(ascii: "a"), count: count)
    #expect(hex(SHA512.hash384(bytes)).hasSuffix(endOf384))
    #expect(hex(SHA512.hash(bytes)).hasSuffix(endOf512))
  }

  @Test("HMAC of RFC 4231, with short and long keys")
  func code() {
    #expect(
      hex(HMAC(key: Array("Jefe".utf8)).code("what do ya want for nothing?".utf8))
        == "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843")
    let long = [UInt8](repeating: 0xAA, count: 131)
    #expect(
      hex(HMAC(key: long).code("Test Using Larger Than Block-Size Key - Hash Key First".utf8))
        == "60e431591ee0b67f0d8a26aacbf5b77f8e0bc6213728c5140546040f0ee37f54")
  }

  @Test("Base64 goes there and back, and takes nothing else")
  func base64() {
    for (bytes, text) in [("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foobar", "Zm9vYmFy")] {
      #expect(Base64.encode(Array(bytes.utf8)) == text)
      #expect(Base64.decode(text) == Array(bytes.utf8))
    }
    for text in ["Zg", "Zg=", "Zh==", "Z===", "Zm9v\n", "Zg==Zg=="] {
      #expect(Base64.decode(text) == nil, "\(text)")
    }
  }
}
