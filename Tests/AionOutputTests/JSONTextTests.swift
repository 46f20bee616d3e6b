import AionOutput
import Testing

@Suite("The JSON that programs print")
struct JSONTextTests {
  @Test("Keys are sorted, and no text can steer a terminal")
  func escaped() throws {
    let value = ["b\u{9B}": ["a/b\n\u{202E}é"], "a": ["\\"]]
    #expect(try value.jsonText() == #"{"a":["\\"],"b\u009b":["a/b\n\u202eé"]}"#)
    #expect(try ["a": "\u{85}"].jsonText(isIndented: true) == "{\n  \"a\" : \"\\u0085\"\n}")
  }
}
