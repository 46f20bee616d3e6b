import AionCatalog
import AionModel
import AionText
import Testing

@Suite("Commands for programs")
struct CommandFieldsTests {
  @Test("Each command has its fields by name; programs read them, so they stay")
  func fields() {
    for sample in CommandRow.all.flatMap(\.samples) {
      #expect(sample.command.fields.description == sample.json)
    }
  }

  @Test("Each outcome has its fields by name")
  func outcomes() {
    let outcomes: [CommandOutcome] = [
      .began(1), .allocated(2), .decided(3), .opened(4), .createdTable(CommandRow.key.table),
      .split(CommandRow.key), .sum(-5), .reserved(first: 6), .skipped, .usedReserve,
    ]
    #expect(
      outcomes.map(\.fields.description) == [
        #"{"kind":"began","txn":1}"#, #"{"kind":"allocated","value":2}"#,
        #"{"kind":"decided","value":3}"#, #"{"kind":"opened","session":4}"#,
        #"{"kind":"createdTable","table":"1/16384"}"#,
        #"{"kind":"split","shard":"1/16384/shard-7"}"#, #"{"kind":"sum","value":-5}"#,
        #"{"kind":"reserved","first":6}"#, #"{"kind":"skipped"}"#, #"{"kind":"usedReserve"}"#,
      ])
    let created = CommandOutcome.created(.defaultBootstrap(owner: "ada")).fields.description
    #expect(created.hasPrefix(#"{"kind":"created","database":1,"name":"default","owner":"ada","#))
  }

  @Test("The kind of a command is its name in the source")
  func kinds() {
    for command in CommandRow.commands {
      guard let name = Mirror(reflecting: command).children.first?.label else { continue }
      #expect(command.kind == name)
    }
  }

  @Test("A command concerns the objects that its fields name", arguments: CommandRow.commands)
  func subjects(command: Command) {
    // A condition changes nothing, so it is in the history of no object.
    let json = command.isCondition ? "" : command.fields.description
    #expect(command.concerns("a" as NodeID) == json.contains(#/["@]a[":]/#))
    #expect(command.concerns(ClusterRoleDescriptor.self, named: "APP") == json.contains(#""app""#))
    // Removing the table or the database concerns the shard, too.
    #expect(command.concerns(CommandRow.key) == json.contains(#/shard-7|16384"|"database":1\}/#))
    #expect(command.concerns(DatabaseSubject(ids: [2], name: nil)) == json.contains(#"base":2"#))
    #expect(command.concerns(DatabaseSubject(ids: [], name: "Sales")) == json.contains("sales"))
  }

  @Test("A password's hash is in no field")
  func redaction() {
    for command in CommandRow.commands { #expect(!command.fields.description.contains("SCRAM")) }
  }

  @Test("Control characters are escaped, also those that JSON would take")
  func controlCharacters() {
    let fields = Command.dropRole(name: "a\n\"\u{1B}\u{9B}").fields
    #expect(fields.description == #"{"kind":"dropRole","name":"a\n\"\u001b\u009b"}"#)
  }
}
