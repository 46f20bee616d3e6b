import AionInspection
import AionServer
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("Metadata in aionctl and in the inspector", .serialized, .timeLimit(.minutes(5)))
final class MetadataToolTests {
  private let members: LoopbackMembers

  init() throws { members = try LoopbackMembers() }
  deinit { members.remove() }

  @Test("A prefix is exported, deleted and imported with every byte")
  func transfer() async throws {
    try await members.withServer { server in
      let values: [[UInt8]] = [Array(#"{"n":"Z\u00fcrich ü"}"#.utf8), [0xFF, 0], [], [0x0A]]
      for (place, value) in values.enumerated() {
        try await server.member.putMetadata([0x70, UInt8(place)], value: value)
      }
      try await server.member.putMetadata([0x71], value: [1])
      let file = try await server.metadata("export p")
      #expect(file.contains(#"{"key":"p\\x01","base64":"/wA="}"#))
      #expect(try await server.metadata("delete --prefix p", exiting: 1).contains("4 keys under p"))
      try await server.metadata("delete --prefix p --yes")
      #expect(server.values == [[1]])
      try await server.metadata(
        "import -", input: "\u{FEFF}" + file.replacing("\n", with: "\r\n\r\n"))
      #expect(server.values == values + [[1]])
      #expect(try await server.metadata("import - --json", input: file).contains(#""unchanged":4"#))
    }
  }

  @Test("A long export shows one state beside writes that move a key through its pages")
  func busyExport() async throws {
    try await members.withServer { server in
      let (plane, long) = (server.member, [UInt8](repeating: 0x61, count: 200_000))
      func key(_ number: Int, _ suffix: String) -> [UInt8] {
        Array("p\(100 + number * 7 % 50)\(suffix)".utf8)
      }
      for number in 0..<50 { try await plane.putMetadata(key(number, ""), value: long) }
      try await plane.putMetadata(key(0, "/token"), value: [])
      let mover = Task {
        for number in 0... {
          try Task.checkCancellation()
          _ = try await plane.propose(
            CommandBatch([
              .deleteMetadata(key(number, "/token")),
              .putMetadata(key(number + 1, "/token"), value: []),
            ]))
        }
      }
      let keys = try await server.metadata("export p").split(separator: "\n").map {
        $0.dropFirst(#"{"key":""#.count).prefix { $0 != "\"" }
      }
      mover.cancel()
      #expect(keys.count == 51)
      #expect(keys.count { $0.hasSuffix("/token") } == 1)
      #expect(keys == keys.sorted())
    }
  }

  @Test("An import names the member of a line that is wrong")
  func wrongMember() async throws {
    try await members.withServer { server in
      for (line, reason) in [
        (#"{"text":""}"#, #""key" is missing"#),
        (#"{"key":"c"}"#, #""text" or "base64" is missing"#),
        (#"{"key":"c","text":null}"#, #""text" is no string"#),
        (#"{"key":"c","text":"","index":7}"#, #""index" is unknown"#),
        (#"{"key":"c","key":"d"}"#, #""key" is given twice"#),
        (#"{"key":"c","text":"","base64":""}"#, #""text" and "base64" are both given"#),
      ] {
        let message = try await server.metadata("import -", input: line, exiting: 64)
        #expect(message.contains(reason))
      }
    }
  }

  @Test("An import with a wrong line, or one that would replace a value, writes nothing")
  func badImport() async throws {
    try await members.withServer { server in
      try await server.metadata("put b old")
      let good = #"{"key":"a","text":""}"# + "\n"
      let wrong = [
        "{", #"{"key":"c"}"#, #"{"key":"c","text":1}"#, #"{"key":"c","base64":"a"}"#,
        #"{"key":"","text":""}"#, #"{"key":"c","text":"","base64":""}"#, good,
      ]
      for line in wrong {
        #expect(
          try await server.metadata("import -", input: good + line, exiting: 64).contains("line 2"))
      }
      let replacing = good + #"{"key":"b","text":"1"}"#
      #expect(
        try await server.metadata("import -", input: replacing, exiting: 1).contains("--replace"))
      #expect(server.values == [Array("old".utf8)])
      try await server.metadata("import - --replace", input: replacing)
      #expect(server.values == [[], [0x31]])
    }
  }

  @Test("A write takes conditions on other keys and on prefixes")
  func conditions() async throws {
    try await members.withServer { server in
      let index = try await server.member.put(1, at: "a=b", in: numbers)
      try await server.metadata("put k v --if n/a=b=\(index) --if-prefix n/=1,\(index)")
      try await server.metadata("put k w --if n/a=b=0", exiting: 1)
      try await server.metadata("delete k --if-prefix n/=2,\(index)", exiting: 1)
      try await server.metadata("delete k --if n/a", exiting: 64)
      #expect(try await server.metadata("get k") == "v")
    }
  }

  @Test("Ranges are listed, counted and checked")
  func ranges() async throws {
    try await members.withServer { server in
      let index = try await server.member.put(1, at: "a", in: numbers)
      for key in ["b", "c", "d"] { try await server.member.put(777, at: key, in: numbers) }
      let keys = try await server.metadata("list n/ --before n/d --reversed --limit 2 --keys-only")
      #expect(keys.matches(of: /n\/\w/).map(\.output) == ["n/c", "n/b"])
      #expect(!keys.contains("777"))
      #expect(try await server.metadata("count n/ --after n/a --json").contains(#""keys":3"#))
      try await server.metadata("put k v --if-prefix n/=4")
      try await server.metadata("delete n/a --if-range n/..n/a=1,\(index)")
      try await server.metadata("put k v --if-range n/..n/a=1", exiting: 1)
      for wrong in ["--if-range n/=1", "--if-range n/b..n/a=0", "--if-prefix n/=3,"] {
        try await server.metadata("put k v " + wrong, exiting: 64)
      }
    }
  }

  @Test("A watch can begin with the present entries")
  func watchListing() async throws {
    try await members.withServer { server in
      try await server.member.put(1, at: "a", in: numbers)
      #expect(try await server.metadata("watch n/ --list --limit 1").contains("  put  n/a  1\n"))
      try await server.metadata("watch n/ --list --from 1", exiting: 64)
    }
  }

  @Test("A watch with --list goes on after the changes that it has missed")
  func watchAfterGap() async throws {
    try await members.withServer { server in
      let fill = CommandBatch((0..<1_100).map { .putMetadata(Array("n/\($0)".utf8), value: []) })
      // Every second change is a deletion of more keys than a change names.
      let writer = Task {
        while !Task.isCancelled {
          _ = try await server.member.propose(fill)
          try await server.member.deleteMetadata(prefix: Array("n/".utf8))
        }
      }
      defer { writer.cancel() }
      try await server.metadata("watch n/ --limit 3", exiting: 1)
      try await server.metadata("watch n/ --list --limit 4")
    }
  }

  @Test("The room is shown and set, and a put beyond it says what to do")
  func room() async throws {
    try await members.withServer { server in
      #expect(try await server.metadata("room --json").contains(#""room":268435456"#))
      try await server.metadata("room 200")
      try await server.metadata("put a 1")
      let refusal = try await server.metadata("put b 1", exiting: 1)
      #expect(refusal.contains("that limit with aionctl -s \(server.address) metadata room"))
      #expect(!refusal.contains("setMetadataRoom"))
      #expect(try await server.metadata("room 100", exiting: 1).contains("delete keys first"))
      #expect(try await server.metadata("room 3GiB", exiting: 64).contains("0 to 2GiB"))
    }
  }

  @Test("The history of a key has its values, authors and causes; a past state has typed reads")
  func history() async throws {
    try await members.withServer { server in
      try await server.metadata("put n/a 1")
      try await server.metadata("put n/ab 5")
      try await server.metadata("put n/a 2 --because ticket-7")
      try await server.metadata("delete --prefix n/ --yes")
    }
    let directory = members.folder + "/a"
    let lines = try await Program.run("aionlog", ["history", directory, "metadata", "n/a"]).output
      .split(separator: "\n")
    try #require(lines.count == 3)
    #expect(lines[0].contains(#"created metadata "n/a": 1"#))
    #expect(lines[1].contains(/changed metadata "n\/a": 1 → 2.*by admin.*ticket-7/))
    #expect(lines[2].contains(#"removed metadata "n/a": 2  (with: delete all metadata under "n/""#))

    let reader = try DirectoryReader(at: URL(filePath: directory))
    var time = WallTime.epoch
    try reader.forEachEntry { if $0.batch.origin?.cause == "ticket-7" { time = $0.proposedAt } }
    #expect(words(try reader.state(atTime: time).list(numbers)) == "a=2 ab=5")
    #expect(try reader.state(atTime: time - .nanoseconds(1)).get("a", from: numbers) == 1)
  }

  @Test("URLs name directories and backups, and a restore under a new id warns")
  func urls() async throws {
    let folder = URL(filePath: members.folder)
    let file = folder.appending(path: "my backup")
    let plane = try await DurableControlPlane.open(at: folder.appending(path: "my data/"))
    let events = plane.events()
    let id = try await plane.createDatabase(.init("shop")).id
    try await plane.backup(to: file)
    try await plane.dropDatabase(id)
    try await plane.restoreDatabase("shop", from: CatalogBackup(contentsOf: file))
    await plane.close()
    #expect(await events.contains { $0.message.contains("has a new id") })
    try await DurableControlPlane.restore(file, into: folder.appending(path: "new data/"))
    #expect(
      try DirectoryReader(at: members.folder + "/new data").state().database(id)?.name == "shop")
  }
}

extension MemberServer {
  fileprivate var values: [[UInt8]] { member.snapshot().metadata(prefix: []).entries.map(\.value) }
}
