import AionModel
import AionServer
import ClusterRig
import Foundation
import TestSupport
import Testing

@Suite("What aiond is told, and what it says", .serialized, .timeLimit(.minutes(5)))
struct DaemonTests {
  private let folder = FileManager.default.temporaryDirectory
    .appendingPathComponent("aiond-\(UUID().uuidString)").path

  private func run(_ arguments: String...) async throws -> Ended {
    try await Ended("aiond", ["--data", folder, "--http", ""] + arguments)
  }

  @Test(
    "Without TLS it neither listens nor shows pages beyond loopback",
    arguments: [["--listen", "0.0.0.0:0"], ["--listen", "[::]:0"], ["--http", "0.0.0.0:0"]])
  func beyondLoopback(arguments: [String]) async throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let ended = try await Ended(
      "aiond", ["--data", folder, "--listen", "127.0.0.1:0", "--http", ""] + arguments)
    #expect(ended.status == 69)
    #expect(ended.errors.contains("plaintext is to go beyond loopback"), "\(ended.errors)")
    #expect(ended.errors.contains("--insecure-beyond-loopback"), "\(ended.errors)")
  }

  @Test("Where /proc is hidden Swift finds no arguments, and aiond says so", .linux)
  func hiddenArguments() async throws {
    let aiond = try #require(ProgramPath.find("aiond"))
    func hide(_ command: String) async throws -> Ended {
      try await Ended(
        "/bin/sh",
        ["-c", "exec unshare -rm sh -c 'mount -t tmpfs none /proc && exec \"$0\" $1' \(command)"])
    }
    // Some systems let only root hide it.
    guard try await hide("true").status == 0 else { return }
    let ended = try await hide("\(aiond) --version")
    #expect(ended.status == 64 && ended.errors.contains("mount /proc"), "\(ended)")
  }

  @Test("It says which release it is, what it speaks and what it writes")
  func version() async throws {
    let ended = try await Ended("aiond", ["--version"])
    #expect(ended.status == 0)
    #expect(ended.output.hasPrefix("aiond \(Release.version), protocol 1, files of version 1"))
  }

  @Test("It does when it is told to in so many words")
  func insecure() async throws {
    let options = ["--listen", "0.0.0.0:0", "--insecure-beyond-loopback"]
    try await ClusterRig.run(founders: 1, options: options) { rig in
      _ = try await rig.leader()
      #expect(try rig.log(of: 1).contains("0.0.0.0"))
    }
  }

  @Test(
    "What cannot be is refused before anything is written, with the name and what is allowed",
    arguments: [
      (["--heartbeat", "soon"], "heartbeat"), (["--listen", "here"], "host:port"),
      (["--initial-cluster", "a"], "name=host:port"),
      (["--initial-cluster", "a=h:1"], "is not in it"),
      (["--initial-cluster", "local=h:1", "--join", "h:1"], "not both"),
      (["--tls-key", "x"], "tls.certificate must be given: --tls-certificate FILE"),
      (["--tls-key", "x"], "go together"), (["--name", " "], "name"),
      (["--tokens", "/nowhere"], "cannot read"),
      (["--tls-revoked", "/nowhere"], "goes with tls.certificate"),
      (["--join", "h:1", "--join-token-file", "/nowhere"], "join_token_file: cannot read"),
      (
        ["--config", "/nowhere"], "--config: the configuration in /nowhere cannot be read: no such"
      ),
      (["--postgres-primary", "host=a password=b"], "user= is missing"),
    ])
  func refused(arguments: [String], reason: String) async throws {
    let ended = try await Ended("aiond", ["--data", folder, "--http", ""] + arguments)
    #expect(ended.status == 78)
    #expect(ended.errors.contains(reason), "\(ended.errors)")
    #expect(!FileManager.default.fileExists(atPath: folder))
  }

  @Test("Without a data directory it says what to type, and no value that would be none")
  func noDirectory() async throws {
    let ended = try await Ended("aiond", [])
    #expect(ended.status == 78)
    #expect(
      ended.errors == """
        aiond: data must be given: --data DIR, AIOND_DATA=DIR, or "data" in the configuration file

        """)
  }

  @Test(
    "So is a file of tokens that is none, with its line, and one without an end at once",
    arguments: [
      ("# a\r\nadmin sesame\r\nadmin open sesame\r\n", "line 3 of FILE is not 'role token'"),
      ("admin sesame name=ops\nadmin other name=\n", "line 2 of FILE is not 'role token'"),
      ("keys a write=b/ read=c\\x20 name=d\nkeys e\n", "line 2 of FILE is not 'keys token"),
      ("keys a write=b/ write=\n", "line 1 of FILE is not 'keys token"),
      ("keys a write=b/ c/\n", "line 1 of FILE is not 'keys token"),
      ("admin  name=anna\n", "line 1 of FILE is not 'role token'"),
      ("keys  write=b/ read=c/\n", "line 1 of FILE is not 'keys token"),
      ("keys  read=c/ write=b/\n", "line 1 of FILE is not 'keys token"),
      ("keys a write=app/*\n", "line 1 of FILE: a prefix is no pattern"),
      ("keys a write=b/ read=app/,plans/\n", "line 1 of FILE: a prefix is no list"),
      ("keys a write=/app/,/plans/\n", "line 1 of FILE: a prefix is no list"),
      ("keys a write=\"my app/\"\n", "line 1 of FILE: a prefix takes no quotes"),
      ("keys a write=b\\x2a\\x2c read=c,20d,/\nkeys e\n", "line 2 of FILE is not 'keys token"),
      ("writer a write=b/\n", "line 1 of FILE is not 'role token'"),
      ("reader look\radmin\u{0}", "FILE, line 2: a NUL character; save the file as UTF-8"),
      (nil, "/dev/zero is longer than 16 MiB"),
    ])
  func refusedTokens(text: String?, reason: String) async throws {
    let file = text == nil ? "/dev/zero" : "\(folder).tokens"
    defer { if text != nil { try? FileManager.default.removeItem(atPath: file) } }
    try text?.write(toFile: file, atomically: true, encoding: .utf8)
    let ended = try await run("--tokens", file)
    #expect(ended.status == 78)
    #expect(ended.errors.contains(reason.replacing("FILE", with: file)), "\(ended.errors)")
  }

  @Test(
    "So is what its environment says of nodes and maintenance",
    arguments: [
      ("AIOND_NODES_MINIMUM_TTL", "1ms", "from 100ms to 1h"),
      ("AIOND_NODES_MAXIMUM_TTL", "500ms", "nodes.minimum_ttl = \"1s\""),
      ("AIOND_MAINTENANCE_INTERVAL", "soon", "AIOND_MAINTENANCE_INTERVAL"),
      ("AIONDB_SHARDING_AUTO_REBALANCE", "perhaps", "true or false"),
    ])
  func refusedInEnvironment(name: String, value: String, reason: String) async throws {
    let ended = try await Ended(
      "aiond", ["--data", folder, "--http", ""], environment: [name: value])
    #expect(ended.status == 78)
    #expect(ended.errors.contains(reason), "\(ended.errors)")
    #expect(!FileManager.default.fileExists(atPath: folder))
  }

  @Test("Variables that are no settings do not keep it from starting; it names what it ignores")
  func strangeEnvironment() async throws {
    let settings = [
      "AIOND_PORT": "tcp://10.96.0.17:7400", "AIOND_SERVICE_HOST": "10.96.0.17",
      "AIOND_HEARTBEET": "50ms",
    ]
    try await ClusterRig.run(founders: 1, settings: settings) { rig in
      _ = try await rig.leader()
      let log = try rig.log(of: 1)
      #expect(
        log.contains("AIOND_HEARTBEET (environment) is no setting; there are AIOND_HEARTBEAT"))
      #expect(!log.contains("AIOND_PORT") && !log.contains("AIOND_SERVICE"))
    }
  }

  @Test("--print-config shows every setting and where it comes from; flags go first")
  func printsConfiguration() async throws {
    let ended = try await Ended(
      "aiond", ["--print-config", "--data", folder, "--heartbeat", "50ms"])
    #expect(ended.status == 0)
    #expect(ended.output.contains("\"heartbeat\": \"50ms\""))
    #expect(ended.output.contains("// flags"))
    #expect(ended.output.contains("\"nodes.minimum_ttl\": \"1s\""))
    #expect(ended.output.contains("\"maintenance.interval\": \"10s\""))
    #expect(ended.output.contains("// default"))
    #expect(!FileManager.default.fileExists(atPath: folder))
  }

  @Test("Nobody takes in a process that joins: it says whom it asked, and ends with 75")
  func notTakenIn() async throws {
    let environment = ["AIOND_JOIN_PATIENCE": "1s"]
    let ended = try await Ended(
      "aiond",
      ["--data", folder, "--http", "", "--listen", "127.0.0.1:0", "--join", "127.0.0.1:1"],
      environment: environment)
    #expect(ended.status == 75)
    #expect(ended.errors.contains("127.0.0.1:1"))
  }

  @Test("SIGHUP while it starts does not end it, and is carried out once it runs")
  func earlyHangUp() throws {
    // A write to a process that is gone must fail here, not end the tests.
    signal(SIGPIPE, SIG_IGN)
    let settings = "\(folder).json"
    defer { for file in [folder, settings] { try? FileManager.default.removeItem(atPath: file) } }
    try #require(mkfifo(settings, 0o600) == 0)
    let log = Pipe()
    let aiond = try StartedProgram(
      "aiond", ["--data", folder, "--listen", "127.0.0.1:0", "--http", "", "--config", settings]
    ) { $0.standardError = log }
    // Opens once the process does, too, and then waits to be told its settings.
    let first = try #require(FileHandle(forWritingAtPath: settings))
    aiond.signal(SIGHUP)
    try "{\"late\": 1}".write(toFile: folder + ".late", atomically: true, encoding: .utf8)
    #expect(rename(folder + ".late", settings) == 0)
    try? first.write(contentsOf: Data("{}".utf8))
    try first.close()
    var text = ""
    while !text.contains("reload failed"),
      case let data = log.fileHandleForReading.availableData,
      !data.isEmpty
    {
      text += String(decoding: data, as: UTF8.self)
    }
    #expect(text.contains("late = "), "\(text)")
    aiond.signal(SIGTERM)
    #expect(try aiond.wait().exitCode == 0)
  }

  @Test("A certificate that is not there is named with its path and its option")
  func missingCertificate() async throws {
    let files = ["--tls-certificate", "/nowhere", "--tls-key", "/b", "--tls-authority", "/c"]
    let ended = try await Ended("aiond", ["--data", folder, "--http", ""] + files)
    #expect(ended.status == 69)
    let reason = "cannot read /nowhere: no such file or directory. Correct --tls-certificate"
    #expect(ended.errors.contains(reason), "\(ended.errors)")
  }

  @Test(
    "A directory that is in use, or another member's, is refused with 74",
    arguments: [("n1", "in use by process"), ("n2", "--name n1")])
  func inUse(name: String, reason: String) async throws {
    try await ClusterRig.run(founders: 1) { rig in
      _ = try await rig.leader()
      let ended = try await Ended(
        "aiond",
        [
          "--data", rig.folder + "/n1/data", "--name", name, "--listen", "127.0.0.1:0", "--http",
          "",
        ])
      #expect(ended.status == 74)
      #expect(ended.errors.contains(reason), "\(ended.errors)")
    }
  }

  @Test(
    "tools/cluster carries out a script: a node is killed, comes back, and all are ready",
    .processGroup)
  func script() async throws {
    let ended = try await Ended(
      "cluster", ["--nodes", "3", "--heartbeat", "50"],
      input: "wait\nkill 1\nwait\nstatus\nrestart 1\nwait\nstatus\nquit\n")
    #expect(ended.status == 0, "\(ended.errors)")
    #expect(ended.output.contains("n1    down"))
    #expect(ended.output.split(separator: "\n").suffix(3).allSatisfy { $0.hasSuffix("yes") })
    let failed = try await Ended("cluster", ["--nodes", "1"], input: "kill 9\n")
    #expect(failed.status == 1)
    #expect(failed.errors.contains("no node 9"))
  }

  @Test(
    "tools/cluster --hostile parts a node and heals, and has disks and clocks fail", .linux,
    .processGroup)
  func hostileScript() async throws {
    let ended = try await Ended(
      "cluster", ["--nodes", "3", "--heartbeat", "50", "--hostile"],
      input:
        "wait\ncut 1\nheal\ncut 2 in\nheal\ndisk 3 full\ndisk 3 sound\nclock 2 -60\nwait\nquit\n")
    #expect(ended.status == 0, "\(ended.errors)")
    let failed = try await Ended("cluster", ["--nodes", "1"], input: "cut 1\n")
    #expect(failed.status == 1)
    #expect(failed.errors.contains("begun without a network to cut"))
    let unknown = try await Ended("cluster", ["--nodes", "1", "--hostile"], input: "disk 1 wet\n")
    #expect(unknown.status == 1)
    #expect(unknown.errors.contains("sound, full, stalled or failing"))
  }

  @Test(
    "tools/cluster --tls does the same with certificates, and says how aionctl reaches it",
    .processGroup)
  func secureScript() async throws {
    let ended = try await Ended(
      "cluster", ["--nodes", "3", "--heartbeat", "50", "--tls"],
      input: "wait\nkill 1\nwait\nrestart 1\nwait\nadd\nwait\nremove 4\nstatus\nconnect\nquit\n")
    #expect(ended.status == 0, "\(ended.errors)")
    let lines = ended.output.split(separator: "\n")
    #expect(lines.count { $0.hasSuffix("yes") } >= 3, "\(ended.output)")
    let line = try #require(lines.last)
    #expect(line.hasPrefix("tools/aionctl status -s 127.0.0.1:"))
    #expect(line.contains("/client-operator.key --authority "))
  }
}
