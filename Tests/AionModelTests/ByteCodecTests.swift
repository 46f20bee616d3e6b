import AionModel
import Testing

@Suite("Bytes in hexadecimal and in URIs")
struct ByteCodecTests {
  @Test("Every byte is read back")
  func everyByte() {
    let bytes = Array(UInt8.min...UInt8.max)
    #expect([UInt8](hexadecimal: bytes.hexadecimal.utf8) == bytes)
    #expect([UInt8](percentEncoded: ArraySlice(bytes.percentEncoded.utf8)) == bytes)
  }

  @Test("A URI has capital digits, and keeps unreserved characters and the slash")
  func uri() {
    #expect(Array("aZ9-._~/ +\né".utf8).percentEncoded == "aZ9-._~/%20%2B%0A%C3%A9")
  }

  @Test("A byte is exactly two ASCII digits", arguments: ["", "1", "+1", "-0", "1g", "１２"])
  func refused(digits: String) {
    #expect([UInt8](percentEncoded: ArraySlice("%\(digits)".utf8)) == nil)
  }
}
