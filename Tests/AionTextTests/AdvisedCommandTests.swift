import AionText
import Testing

@Suite("The commands in a message")
struct AdvisedCommandTests {
  @Test("Each that connects gets the connection, once")
  func connecting() {
    let text = "see aionctl shards confirm; or (aionctl nodes drain n1)".addingConnection("-s a:1")
    #expect(text == "see aionctl -s a:1 shards confirm; or (aionctl -s a:1 nodes drain n1)")
    #expect(text.addingConnection("-s b:2") == text)
  }

  @Test(
    "Other mentions, a command with its own address, and a user's text stay",
    arguments: [
      "aionctl: this aionctl would leave it out", "run aionctl certs renew",
      "aionctl members remove 2 -s b:2", #"the key "a\" aionctl status" is taken"#,
    ])
  func others(_ text: String) { #expect(text.addingConnection("-s a:1") == text) }
}
