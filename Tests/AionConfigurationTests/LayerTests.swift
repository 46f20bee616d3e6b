import AionModel
import AionPlacement
import Testing
import aiond

@Suite("Where values come from")
struct LayerTests {
  @Test("A flag wins over the environment, that over a file, and that over the default")
  func precedence() throws {
    let file = try fileLayer(
      #"{"listen": "f:1", "threads": 9, "timeout": "1m", "cluster": {"peers": ["f:2"]}}"#)
    let environment = ConfigurationLayer.environment(
      ["AIOND_LISTEN": "e:1", "AIOND_THREADS": "7"], claiming: Settings.prefixes)
    let (read, effective, refusal) = read(.flags(["listen": "c:1"]), environment, file)
    #expect(refusal.isEmpty)
    #expect(read.listen == "c:1" && read.threads == 7 && read.timeout == .seconds(60))
    #expect(read.peers == ["f:2"] && read.cache == .mebibytes(64))
    let origins = effective?.settings.map { "\($0.key): \($0.origin)" } ?? []
    #expect(
      origins.prefix(2) == [
        "listen: flags, --listen", "cluster.peers: \(file.name), cluster.peers",
      ])
    #expect(origins.contains("threads: environment, AIOND_THREADS"))
    #expect(origins.contains("cache: default"))
  }

  @Test("A file has flags, numbers and texts, lists of them, objects, comments and names with dots")
  func file() throws {
    let file = try fileLayer(
      """
      // what this server does
      {
        "cluster.peers": ["a:1", "b:2"],  // two others
        "verbose": true, "threads": 4, "cache": "1GiB",
        /* nobody has set this yet */
        "client": {"token": null},
        log_level: 'loud',
      }
      """)
    let (read, _, refusal) = read(file)
    #expect(refusal.isEmpty)
    #expect(read.peers == ["a:1", "b:2"] && read.isVerbose && read.threads == 4)
    #expect(read.cache == .gibibytes(1) && read.token == nil && read.level == .loud)
  }

  @Test("A flag is not a number in a file, nor a number a flag")
  func types() throws {
    let (_, _, refusal) = read(try fileLayer(#"{"threads": true, "verbose": 3}"#))
    let lines = refusal.split(separator: "\n")
    #expect(lines.first?.hasPrefix("threads = \"true\" (file ") == true)
    #expect(lines.first?.hasSuffix("allowed: a whole number from 1 to 64") == true)
    #expect(lines.last?.hasPrefix("verbose = \"3\"") == true)
    let (_, _, half) = read(try fileLayer(#"{"threads": 2.5}"#))
    #expect(half.hasPrefix("threads = \"2.5\""))
  }

  @Test("A file that cannot be read says which and why")
  func faults() throws {
    #expect(
      try fault("{\"listen\": ").hasPrefix("the configuration in FILE cannot be read: "))
    #expect(try fault("").hasPrefix("the configuration in FILE cannot be read: "))
    #expect(try fault("[1]").hasSuffix("it is not one object in braces"))
    #expect(try fault(#"{"a": [1, [2]]}"#).contains("the list a has something other than"))
    let large = "{\"a\": \"\(String(repeating: "x", count: 1 << 20))\"}"
    #expect(try fault(large).hasSuffix("at most 1048576 are read"))
    let deep =
      String(repeating: "{\"a\":", count: 2_000) + "1" + String(repeating: "}", count: 2_000)
    #expect(try fault(deep).hasPrefix("the configuration in FILE cannot be read: "))
    #expect(throws: ConfigurationFileFault.self) {
      try ConfigurationLayer.file("/nowhere/aiond.json")
    }
  }

  @Test(
    "A file that is no JSON, or has a key twice, says in which line",
    arguments: [
      ("{\n  \"threads\": 1,\n  \"listen\" \"a:1\"\n}", "line 3: a colon is missing before a text"),
      ("{\n  threads: 1\n  listen: 'a:1' }", "line 3: a comma or } is missing before a word"),
      ("{\r\n\"cache\": 64KiB }", "line 2: a text stands in quotes, a word here is no value"),
      ("{\n \"cluster\": {\n \"peers\": [1, 2 }}", "line 3: a comma or ] is missing before }"),
      ("{\n \"threads\": , }", "line 2: a value is missing before the comma"),
      ("{ // {\n \"threads\": 1 }\n}", "line 3: the end of the file is missing before }"),
      ("{\n \"threads\": 1,\n", "line 2: the file ends, and a key or } is missing"),
      ("", "line 1: the file ends, and a value is missing"),
      ("{\n \"listen\": \"a:1\n}", "line 2: the text that begins here has no end"),
      ("{\n /* \"listen\": \"a:1\"\n}", "line 2: the comment that begins here has no end"),
      (
        "{\n \"threads\": 1, /* \"threads\": 2,\n */ \"listen\": \"\\\"threads\",\n threads: 3 }",
        "line 4: threads stands twice, before in line 2"
      ),
      (
        "{\"cluster\": {\"peers\": 1},\n \"cluster\": {}}",
        "line 2: cluster stands twice, before in line 1"
      ),
      (
        "{\"tls\": {\n \"key\": 'a'\n},\n \"tls.key\": 'b' }",
        "line 4: tls.key stands twice, before in line 2"
      ),
      (
        "{ \"a.b\": {\"c\": [1]},\n \"a\": {\n \"b.c\": [2] }}",
        "line 3: a.b.c stands twice, before in line 1"
      ),
    ])
  func lineOfFault(text: String, reason: String) throws {
    #expect(try fault(text) == "the configuration in FILE cannot be read: \(reason)")
  }

  @Test("The same key in several objects is not the same")
  func sameKeyInOthers() throws {
    let text =
      "{\"a\": {\"name\": 1}, \"b\": {\"name\": 2}, \"name\": [{\"name\": 3}, {\"name\": 4}]}"
    #expect(try fault(text).contains("the list name has something other than"))
    #expect(
      try fault("{\"a\": {\"name\": 1}, \"b\": {\"name\": 2}, \"name\": 3,}").hasPrefix(
        "read"))
    let apart = "{\"a\": {\"x\": 1, \"y\": null}, \"a.y\": 2, \"a.z\": {\"x\": 3}, \"b\": [1, 1]}"
    #expect(try fault(apart).hasPrefix("read"))
  }

  @Test("A file may come from any editor; one that is no text is refused with the line")
  func savedElsewhere() throws {
    let text = "\u{FEFF}{ // two\r\n  \"listen\": \"é:1\",\r  \"threads\": 3 }\r\n"
    let utf16 = text.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    for bytes in [Array(text.utf8), utf16] {
      let layer = try withFile(bytes) { path in try ConfigurationLayer.file(path) }
      let (read, _, refusal) = read(layer)
      #expect(refusal.isEmpty && read.listen == "é:1" && read.threads == 3)
    }
    let latin = "{\n  \"listen\": \"é:1\" }".unicodeScalars.map { UInt8($0.value) }
    #expect(
      try fault(latin).hasSuffix("line 2: text that is not UTF-8; save the file as UTF-8"))
    let endless = #expect(throws: ConfigurationFileFault.self) {
      try ConfigurationLayer.file("/dev/zero")
    }
    #expect(endless?.reason.hasSuffix("at most 1048576 are read") == true)
  }

  @Test("A name that no setting has is refused, with those that it may stand for")
  func misspelled() throws {
    let (_, _, refusal) = read(
      .flags(["lisen": "x"]),
      try fileLayer(#"{"cluster": {"peer": "x", "quorum": {"size": 3}}}"#))
    let lines = refusal.split(separator: "\n")
    #expect(lines.count == 3, "\(refusal)")
    #expect(
      lines[0].hasPrefix("lisen = \"…\" (flags): there is no such setting; allowed: listen, "))
    #expect(lines[1].contains("cluster.peer = ") && lines[2].contains("cluster.quorum.size = "))
  }

  @Test("Of many unknown names the first are listed, and none can steer a terminal")
  func manyUnknown() throws {
    let members = (0..<2_000).map { "\"\\u009b\($0)\": 1" }.joined(separator: ",")
    let lines = read(try fileLayer("{\(members)}")).refusal.split(separator: "\n")
    #expect(lines.count == 21 && lines[0].hasPrefix("\\u009b0 = "))
    #expect(lines.last == "further names that are no settings: 1980")
    let long = "{\(String(repeating: "a", count: 255)): {\nb: 1}}"
    #expect(try fault(long).hasSuffix("line 2: the key is longer than 256 bytes"))
  }

  @Test(
    "A number means the same in each form that JSON5 has",
    arguments: ["16", "+16", "16.", "16.0", "1.6e1", ".16E+2", "0x10"])
  func numbers(_ form: String) throws {
    #expect(read(try fileLayer("{threads: \(form)}")).configuration.threads == 16)
  }

  @Test("A variable that no setting has is warned of; others may have put it there")
  func misspelledVariable() {
    let (configuration, effective, refusal) = read(
      .environment(
        [
          "AIOND_CLINT_TOKEN": "hunter2", "PATH": "/bin", "AIONDB_SHARDING_ENABLD": "1",
          "AIOND_THREADS": "3",
        ], claiming: ["AIOND_"]))
    #expect(refusal.isEmpty && configuration.threads == 3)
    #expect(effective?.warnings.count == 1)
    #expect(
      effective?.warnings.first?.hasPrefix(
        "AIOND_CLINT_TOKEN (environment) is no setting; there are AIOND_CLIENT_TOKEN, ") == true)
    #expect(effective?.warnings.contains { $0.contains("hunter2") } == false)
  }

  @Test("What Kubernetes says of a Service of the program's name is no setting, and no mistake")
  func serviceLinks() {
    let links = [
      "SERVICE_HOST": "10.96.0.17", "SERVICE_PORT": "7400", "SERVICE_PORT_PAGES": "7480",
      "PORT": "tcp://10.96.0.17:7400", "PORT_7400_TCP": "tcp://10.96.0.17:7400",
      "PORT_7400_TCP_PROTO": "tcp", "PORT_7400_TCP_PORT": "7400",
      "PORT_7400_TCP_ADDR": "10.96.0.17", "PORT_53_UDP": "udp://10.96.0.17:53",
    ]
    var variables: [String: String] = [:]
    for (name, value) in links {
      variables["AIOND_" + name] = value
      variables["AIOND_CLIENTS_" + name] = value
    }
    let (_, effective, refusal) = read(
      .environment(variables, claiming: Settings.prefixes))
    #expect(refusal.isEmpty && effective?.warnings == [])
    let (_, other, _) = read(
      .environment(["AIOND_PORT": "7400", "AIOND_PORT_TCP": "1"], claiming: Settings.prefixes))
    #expect(other?.warnings.count == 2)
  }

  @Test("A setting may have a flag of its own name")
  func ownFlag() {
    let (read, effective, refusal) = read(.flags(["cluster.peers": "a:1,b:2"]))
    #expect(refusal.isEmpty && read.peers == ["a:1", "b:2"])
    #expect(effective?.settings.map { "\($0.origin)" }.contains("flags, --peer") == true)
  }
}
