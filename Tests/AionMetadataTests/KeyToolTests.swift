import AionServer
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("Counters, many keys and ranges in aionctl", .serialized, .timeLimit(.minutes(5)))
final class KeyToolTests {
  private let members: LoopbackMembers

  init() throws { members = try LoopbackMembers() }
  deinit { members.remove() }

  @Test("An addition prints its sum, and takes negative amounts and bounds")
  func addition() async throws {
    try await members.withServer { server in
      let first = try await server.metadata("add n 5 --ttl 1h")
      #expect(first == "5\n")
      #expect(try await server.metadata("add n -15 --at-least -10") == "-10\n")
      #expect(try await server.metadata("add n -1 --at-least -10", exiting: 1).contains("ZA143"))
      #expect(try await server.metadata("add n 11 --at-most 0", exiting: 1).contains("ZA143"))
      let json = try await server.metadata("add n --if m=0 --json -- -1")
      #expect(json.contains(#""sum":-11"#))
      #expect(json.contains(#""sumText":"-11""#))
      #expect(server.member.snapshot().metadata([0x6E])?.expiry?.ttl == .seconds(3_600))
    }
  }

  @Test("An index is created, read and dropped")
  func index() async throws {
    try await members.withServer { server in
      for (key, number) in [("a", 30), ("b", 4), ("c", 200), ("d", 4)] {
        try await server.metadata(#"put j/\#(key) {"s":"new","n":\#(number)}"#)
      }
      #expect(try await server.metadata("list j/ --by s,n", exiting: 1).contains("index create"))
      let refusal = try await server.metadata("index create j/ --by n --unique", exiting: 1)
      #expect(refusal.contains(#""j/b" and "j/d""#))
      try await server.metadata("index create j/ --by s,n")
      let indexes = try await server.metadata("index list --json")
      #expect(indexes.contains(#"{"built":true,"by":"s,n","bytes":708,"prefix":"j/","rows":4,"#))
      let rows = try await server.metadata(#"list j/ --by s,n --equal "new" --before 200"#)
      #expect(rows.matches(of: #/j/(.)/#).map(\.1) == ["b", "d", "a"])
      for wrong in ["--by s,n --equal new", "--from 1", "--by s:time", "--by s --after a"] {
        try await server.metadata("list j/ " + wrong, exiting: 64)
      }
      try await server.metadata("index drop j/ --by s,n")
      try await server.metadata("index drop j/ --by s,n", exiting: 1)
    }
  }

  @Test("The build of a large index shows its progress, and prints nothing of it the second time")
  func indexProgress() async throws {
    try await members.withServer { server in
      let jobs = Keyspace<[String: Int]>("j/").keyed(by: Int.self)
      try await server.member.atomically { edit in
        for key in 0..<5_000 { try edit.put(["n": key], at: key, in: jobs) }
      }
      for expected in [["40%: 2000", "80%: 4000"], []] {
        let run = try await server.aionctl("metadata index create j/ --by n")
        let shown = run.errors.matches(of: #/(\d+%: \d+) of 5000 keys/#).map { String($0.1) }
        #expect(shown == expected)
        #expect(run.errors.hasSuffix("is built, and has 5000 rows\n"))
      }
    }
  }

  @Test("A deletion refuses a bound outside its prefix", arguments: ["--after 5", "--before z"])
  func foreignBound(words: String) async throws {
    try await members.withServer { server in
      let refusal = try await server.metadata("delete --prefix log/ -y " + words, exiting: 64)
      #expect(refusal.contains("is not under log/"))
    }
  }

  @Test("An addition needs one integer", arguments: ["", "1.5", "1 2", "1 --at-mots"])
  func wrongAmount(words: String) async throws {
    try await members.withServer { server in
      try await server.metadata("add n " + words, exiting: 64)
    }
  }

  /// Shell code that deletes the hold `job`, and goes on after the signal of its loss.
  static let losingHold =
    #"trap 'lost=1' TERM; $CTL metadata delete job --unfenced; until [ "$lost" ]; do :; done"#

  @Test("An addition under a hold is refused once the hold is gone")
  func fencedAddition() async throws {
    try await members.withServer { server in
      let script = """
        $CTL metadata add n 1; \(Self.losingHold)
        $CTL metadata add n 1; echo $?; $CTL metadata get n
        """
      let ended = try await server.aionctl("hold job --ttl 1d --kill-after 1h", running: script)
      #expect(ended.output == "1\n1\n1")
    }
  }

  @Test("A get of several keys prints them in the order given, and names the missing ones")
  func manyKeys() async throws {
    try await members.withServer { server in
      try await server.metadata("put a 1")
      try await server.metadata("put b 2")
      let all = try await server.metadata("get b a --json")
      #expect(all.matches(of: /"text":"(\d)"/).map { $0.1 } == ["2", "1"])
      let some = try await server.aionctl("metadata get a c b --json")
      #expect(some.exitCode == 1)
      #expect(some.output.matches(of: /"text":"(\d)"/).map { $0.1 } == ["1", "2"])
      #expect(some.errors.contains("there is no key c"))
    }
  }

  @Test("A get of several keys has all values, also if they exceed one answer")
  func longValues() async throws {
    try await members.withServer { server in
      let keys = (0..<24).map { "k\($0)" }
      let value = [UInt8](repeating: 0x61, count: 200_000)
      for key in keys { try await server.member.putMetadata(Array(key.utf8), value: value) }
      let table = try await server.metadata("get " + keys.joined(separator: " "))
      #expect(table.matches(of: /k\d+/).map { String($0.output) } == keys)
    }
  }
}
