import AionCatalog
import AionMetadata
import AionModel
import AionPasswords
import AionPostgres
import AionText
import Testing

@Suite("Hashes of passwords, and their text")
struct HashTests {
  @Test("An empty password and an empty salt are hashed like any other")
  func empty() {
    let verifier = SCRAMVerifier(password: "", salt: [], iterations: 2)
    #expect(Base64.encode(verifier.serverKey) == "Fk0KPnyALaE2xdN5W7kqQkYR6iZtkpedzu3W57pnKYc=")
  }

  @Test("Base64 goes there and back, and takes nothing else")
  func base64() {
    for (bytes, text) in [("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foobar", "Zm9vYmFy")] {
      #expect(Base64.encode(Array(bytes.utf8)) == text)
      #expect(Base64.decode(text) == Array(bytes.utf8))
    }
    for text in ["Zg", "Zg=", "Zh==", "Z===", "Zm9v\n", "Zg==Zg==", "====", "Zm9v="] {
      #expect(Base64.decode(text) == nil, "\(text)")
    }
  }

  @Test("The catalog's JSON has the same Base64", arguments: [1, 2, 3, 256])
  func inCatalog(count: Int) {
    let bytes = Array((UInt8.min...UInt8.max).reversed().prefix(count))
    #expect(JSONValue.base64(bytes) == .text(Base64.encode(bytes)))
  }
}
