import AionCatalog
import AionModel
import Testing

@Suite("Commands in words")
struct CommandDescriptionTests {
  @Test("Each command says on one line what it does")
  func words() {
    for sample in CommandRow.all.flatMap(\.samples) {
      #expect(sample.command.description == sample.words)
    }
  }

  @Test("A long list is cut short")
  func longList() {
    let shards = (0..<20 as Range<UInt32>).map {
      ShardKey(database: 1, relation: 1, shard: ShardID($0))
    }
    let words = Command.allocateReadSnapshot(shards).description
    #expect(words.hasSuffix("1/1/shard-11, … (20 in all)"))
  }

  @Test("Control characters are escaped, so that a line stays a line")
  func controlCharacters() {
    #expect(Command.dropRole(name: "a\nb\u{1B}").description == #"drop role "a\nb\u{1B}""#)
  }

  @Test("A batch says what it expects and then what it does")
  func batch() {
    let commands: [Command] = [.forgetTxn(1), .removeNode("a")]
    #expect(CommandBatch(commands).description == "forget transaction 1; remove node a")
    #expect(
      CommandBatch(commands, expecting: 4, placementEpoch: 5).description
        == "if catalog version 4 and placement epoch 5: forget transaction 1; remove node a")
    let stamp = SessionStamp(session: 3, sequence: 9, answeredBelow: 8)
    #expect(
      CommandBatch(commands, expecting: 4, stamp: stamp).description
        == "session 3, write 9, answered below 8: if catalog version 4: forget transaction 1; "
        + "remove node a")
  }

  @Test("A password's hash is in no rendering of a command, a batch or what became of it")
  func redaction() throws {
    let role = ClusterRoleDescriptor(
      name: "bob", passwordHash: PasswordHash(CommandRow.secret))
    let command = Command.upsertRole(role)
    var machine = Machine()
    let applied = try machine.apply(command)
    let change = Change(at: 1, batch: CommandBatch(command), outcome: .success(applied))
    var dumped = ""
    dump(command, to: &dumped)
    dump(change, to: &dumped)
    dump(machine.snapshot, to: &dumped)
    let renderings = [
      command.description, String(reflecting: command), CommandBatch(command).description,
      String(reflecting: CommandBatch(command)), "\(change)", String(reflecting: change),
      String(reflecting: machine.snapshot), "\(machine.snapshot.roles())", dumped,
    ]
    for rendering in renderings {
      #expect(!rendering.contains("SCRAM"), "\(rendering)")
      #expect(!rendering.contains("c3RvcmVk"), "\(rendering)")
    }
  }
}
