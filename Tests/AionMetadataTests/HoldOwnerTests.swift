import AionServer
import Testing

@Suite("Telling a hold from other values")
struct HoldOwnerTests {
  @Test(
    "A hold has its fields in any order, and no others",
    arguments: [
      (#"{"name":"a","token":"0","ttlMillis":1}"#, true),
      (#"{"ttlMillis":1,"name":"a","token":"0"}"#, true),
      (#"{"name":"a","token":"0","ttlMillis":1,"seats":2}"#, false),
      (#"{"name":"a","token":"0"}"#, false),
      (#"{"ttlMillis""#, false), (#"{"ttlMillis"#, false), ("{", false), ("", false),
    ])
  func isStored(value: String, isHold: Bool) {
    #expect(HoldOwner.isStored(as: Array(value.utf8)) == isHold)
  }
}
