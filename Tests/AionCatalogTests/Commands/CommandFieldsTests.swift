import AionCatalog
import AionFields
import AionModel
import AionText
import Testing

@Suite("Commands for programs")
struct CommandFieldsTests {
  private static let fields = [
    #"{"kind":"bootstrapDefault","owner":"postgres"}"#,
    #"{"kind":"createDatabase","name":"sales","owner":"app","encoding":"UTF8","#
      + #""collate":"C","ctype":"C","isTemplate":false,"allowsConnections":true,"#
      + #""createdAt":"2026-03-01T11:54:56.789Z"}"#,
    #"{"kind":"createDatabase","name":"größe \"x\"","owner":"app","encoding":"LATIN1","#
      + #""collate":"de_DE","ctype":"","tablespace":1664,"connectionLimit":0,"#
      + #""isTemplate":true,"allowsConnections":false,"template":"","#
      + #""createdAt":"1969-12-31T23:59:59.999Z"}"#,
    #"{"kind":"dropDatabase","database":1}"#,
    #"{"kind":"renameDatabase","database":2,"to":"archive"}"#,
    #"{"kind":"setDatabaseOwner","database":2,"to":"other"}"#,
    #"{"kind":"setDatabaseTablespace","database":2,"to":1663}"#,
    #"{"kind":"setDatabaseTablespace","database":2}"#,
    #"{"kind":"setDatabaseConnectionLimit","database":2,"to":0}"#,
    #"{"kind":"setDatabaseConnectionLimit","database":2}"#,
    #"{"kind":"setDatabaseAllowsConnections","database":2,"to":true}"#,
    #"{"kind":"setDatabaseAllowsConnections","database":0,"to":false}"#,
    #"{"kind":"setDatabaseIsTemplate","database":2,"to":true}"#,
    #"{"kind":"restoreDatabase","database":7,"name":"sales","owner":"app","encoding":"UTF8","#
      + #""collate":"C","ctype":"C","tablespace":1663,"connectionLimit":5,"isTemplate":false,"#
      + #""allowsConnections":true,"createdAt":"2026-03-01T11:54:56.789Z"}"#,
    #"{"kind":"upsertRole","name":"ada","canLogin":true,"isSuperuser":true,"#
      + #""canCreateDatabase":true,"canCreateRole":true,"inheritsPrivileges":true}"#,
    #"{"kind":"upsertRole","name":"bob","canLogin":false,"isSuperuser":false,"#
      + #""canCreateDatabase":false,"canCreateRole":false,"inheritsPrivileges":false,"#
      + #""connectionLimit":4294967295,"validUntil":"1970-01-01T00:00:00.000Z","#
      + #""passwordHash":"<redacted>"}"#,
    #"{"kind":"dropRole","name":"ada"}"#,
    #"{"kind":"upsertNode","node":"node-eu-1","rpcEndpoint":"eu-1:7000","isLive":true,"#
      + #""isDraining":false}"#,
    #"{"kind":"upsertNode","node":"übung","rpcEndpoint":"","isLive":false,"#
      + #""isDraining":false}"#,
    #"{"kind":"markNode","node":"node-eu-1","live":true}"#,
    #"{"kind":"markNode","node":"node-eu-1","live":false}"#,
    #"{"kind":"removeNode","node":"node-eu-1"}"#,
    #"{"kind":"upsertNode","node":"a","rpcEndpoint":"a:1","isLive":true,"isDraining":true}"#,
    #"{"kind":"setNodeDraining","node":"a","to":true}"#,
    #"{"kind":"setNodeDraining","node":"a","to":false}"#,
    #"{"kind":"registerNode","node":"a","rpcEndpoint":"a:1","agent":0,"timeToLive":"9s"}"#,
    #"{"kind":"registerNode","node":"übung","rpcEndpoint":"","agent":18446744073709551615,"#
      + #""timeToLive":"1500ms","renewing":0}"#,
    #"{"kind":"expireNode","node":"a","registration":300}"#,
    #"{"kind":"upsertNode","node":"a","rpcEndpoint":"a:1","isLive":true,"#
      + #""isDraining":false,"registration":{"epoch":3,"agent":4,"timeToLive":"5s"}}"#,
    #"{"kind":"upsertShard","shard":"1/16384/shard-7","placements":["a:leader","#
      + #""b:follower","c:learner"]}"#,
    #"{"kind":"upsertShard","shard":"1/16384/shard-7","placements":[]}"#,
    #"{"kind":"removeShards","table":"1/16384"}"#,
    #"{"kind":"removeShard","shard":"1/16384/shard-7"}"#,
    #"{"kind":"updatePlacement","shard":"1/16384/shard-7","to":["b:follower","a:leader"]}"#,
    #"{"kind":"updatePlacement","shard":"1/16384/shard-300","to":["a:leader"],"#
      + #""expecting":["b:leader","a:learner"]}"#,
    #"{"kind":"updatePlacement","shard":"1/16384/shard-300","to":[],"expecting":[]}"#,
    #"{"kind":"transferLeadership","shard":"1/16384/shard-7","to":"b"}"#,
    #"{"kind":"beginTxn","scope":{"kind":"local"}}"#,
    #"{"kind":"beginTxn","scope":{"kind":"singleShard","shard":"1/16384/shard-7"}}"#,
    #"{"kind":"beginTxn","scope":{"kind":"readOnlyMultiShard","snapshot":12,"#
      + #""shards":["1/16384/shard-300","1/16384/shard-7"]}}"#,
    #"{"kind":"beginTxn","scope":{"kind":"multiShardWrite","coordinator":"a","#
      + #""shards":["1/16384/shard-7","1/16384/shard-300"]}}"#,
    #"{"kind":"beginTxn","scope":{"kind":"multiShardWrite","coordinator":"a","shards":[]}}"#,
    #"{"kind":"allocateReadSnapshot","shards":["1/16384/shard-7","1/16384/shard-300"]}"#,
    #"{"kind":"allocateReadSnapshot","shards":[]}"#,
    #"{"kind":"prepareTxn","txn":5,"participants":["1/16384/shard-7@a","#
      + #""1/16384/shard-300"]}"#,
    #"{"kind":"decideTxn","txn":5,"decision":"commit"}"#,
    #"{"kind":"decideTxn","txn":5,"decision":"abort"}"#,
    #"{"kind":"forgetTxn","txn":5}"#,
    #"{"kind":"openSession"}"#,
    #"{"kind":"closeSession","session":12}"#,
    #"{"kind":"raiseFeatureLevel","to":1}"#,
  ]

  @Test("Each command has its fields by name; programs read them, so they stay")
  func fields() {
    #expect(SampleCommands.all.map(\.fields.description) == Self.fields)
  }

  @Test("Those that are written out, for speed, are what reflection gives")
  func frequent() {
    for command in SampleCommands.all {
      #expect(
        Array(command.fields.members.dropFirst()).map(\.value.description)
          == command.reflectedMembers.map(\.value.description))
    }
  }

  @Test("The kind of a command is its name in the source")
  func kinds() {
    for command in SampleCommands.all {
      guard let name = Mirror(reflecting: command).children.first?.label else { continue }
      #expect(command.kind.rawValue == name)
    }
    #expect(Set(SampleCommands.all.map(\.kind)) == Set(CommandKind.allCases))
  }

  @Test("A password's hash is in no field")
  func redaction() {
    for command in SampleCommands.all { #expect(!command.fields.description.contains("SCRAM")) }
  }

  @Test("Control characters are escaped, also those that JSON would take")
  func controlCharacters() {
    let fields = Command.dropRole(name: "a\n\"\u{1B}\u{9B}").fields
    #expect(fields.description == #"{"kind":"dropRole","name":"a\n\"\u001b\u009b"}"#)
  }
}
