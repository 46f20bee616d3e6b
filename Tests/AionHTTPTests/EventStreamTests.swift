import AionCluster
import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("A watch as server-sent events", .serialized, .timeLimit(.minutes(5)))
struct EventStreamTests {
  private let watch = "GET /v1/metadata-events?prefix=a/"

  private func put(_ key: String, _ value: [UInt8] = Array("v".utf8)) -> Command {
    .putMetadata(Array(key.utf8), value: value, in: .cluster)
  }

  private func id(_ index: LogIndex, in answer: WebClient.Answer) -> String {
    "\(answer.events.first?["id"]?.prefix(32) ?? "")-\(index)"
  }

  private func indexes(in answer: WebClient.Answer) -> [String] {
    answer.events.filter { $0["data"]?.contains("key") == true }.compactMap { $0["id"] }.map {
      String($0.dropFirst(33))
    }
  }

  private func policy(_ token: String) -> AccessPolicy {
    AccessPolicy(
      tokens: [.init(token, role: .writer)], anonymousRole: nil, requiresReplicaCertificate: false)
  }

  @Test("An entry is one event, with each value once and deletions marked")
  func format() async throws {
    try await withNewestWebGroup { servers, web in
      let batch = CommandBatch([put("a/1", Array("x\ny".utf8)), put("b"), put("a/2", [0xFF])])
      let first = try await servers[0].member.propose(batch).index
      let second = try #require(try await web.ok("DELETE /v1/metadata/a/1")["index"])
      let answer = try await web.ok("\(watch)&from=\(first)&follow=false")
      let cluster = try #require(answer.events.first?["id"]).prefix(32)
      let expected = #"""
        id: \#(cluster)-\#(first.previous)
        data: {"index":"\#(first.previous)","edits":[]}

        id: \#(cluster)-\#(first)
        data: {"index":"\#(first)","edits":[{"key":"a/1","text":"x\ny"},\#
        {"key":"a/2","base64":"/w=="}]}

        id: \#(cluster)-\#(second)
        data: {"index":"\#(second)","edits":[{"key":"a/1","isDeleted":true}]}

        id: \#(cluster)-\#(second)
        data: {"index":"\#(second)","edits":[]}
        """#
      #expect(answer.raw.text == expected + "\n\n")
      #expect(answer.raw.headers["content-type"] == "text/event-stream; charset=utf-8")
      let poll = try await web.ok("GET /v1/metadata-changes?prefix=a/&from=\(first)")
      #expect(poll["changes.0.edits.0.value"] != nil)
    }
  }

  @Test(
    "An event arrives while the stream is open, and leaving frees the watcher", .needs("python3"))
  func live() async throws {
    try await withNewestWebGroup { servers, web in
      _ = try await servers[0].member.propose(put("a/old"))
      // Python's client gives each line as it comes.
      let reader = """
        import sys, urllib.request
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        print(next(line for line in opener.open(sys.argv[1]) if b"key" in line))
        """
      let address = "http://127.0.0.1:\(web.port)/v1/metadata-events?prefix=a/"
      async let run = Program.run("python3", ["-c", reader, address])
      try await servers[0].untilMetric("aion_http_waiting_requests 1")
      _ = try await servers[0].member.propose(put("a/new"))
      #expect(try await run.output.contains("a/new"))
      try await servers[0].untilMetric("aion_watchers 0")
      try await servers[0].untilMetric("aion_http_waiting_requests 0")
    }
  }

  @Test("Last-Event-ID resumes behind its event at any member, whatever from says")
  func resuming() async throws {
    try await withNewestWebGroup(of: 3) { servers, web in
      let first = try await servers[0].member.propose(put("a/1")).index
      let second = try await servers[0].member.propose(put("a/2")).index
      let line = "\(watch)&from=\(first)&follow=false"
      let whole = try await WebClient(servers[0]).ok(line)
      #expect(indexes(in: whole) == ["\(first)", "\(second)"])
      let rest = try await web.with("last-event-id", id(first, in: whole)).ok(line)
      #expect(indexes(in: rest) == ["\(second)"])
      #expect(try await web.with("last-event-id", "7")(line).status == 400)
    }
  }

  @Test("An id from before a new bootstrap gets a gap, and one of only the cluster resumes")
  func bootstrappedAgain() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let own = FoundingMember(name: "a", address: try members.addresses()[0])
    var last: String?
    for isAgain in [false, true] {
      let server = try await members.start(own.name, at: own.address, .founding([own])) {
        $0.api = Address(host: "127.0.0.1", port: 0)
      }
      try await server.untilReady()
      let index = try await server.member.propose(put("a/1")).index
      let (web, line) = (try WebClient(server), "\(watch)&follow=false")
      let answer = try await web.with("last-event-id", last ?? "").ok(line)
      #expect((answer.events.last?["event"] == "gap") == isAgain)
      #expect(!isAgain || answer.events.last?["id"] == last)
      last = answer.events.last?["id"]
      let old = "\(server.member.identity.cluster)-\(index.previous)"
      #expect(indexes(in: try await web.with("last-event-id", old).ok(line)) == ["\(index)"])
      await server.close()
      try FileManager.default.removeItem(atPath: "\(members.folder)/a")
    }
  }

  @Test("Another cluster, another log and dropped changes each end it with a gap")
  func gaps() async throws {
    try await withNewestWebGroup {
      $0.storage.keptChanges = 4
    } _: { servers, web in
      let first = try await servers[0].member.propose(put("a/1")).index
      for _ in 0..<50 { _ = try await servers[0].member.propose(put("b")) }
      let dropped = try await web.ok("\(watch)&from=\(first)")
      #expect(dropped.events.map { $0["event"] } == [nil, "gap"])
      let foreign = String(repeating: "0", count: 32) + "-\(servers[0].member.snapshot().applied)"
      for last in [foreign, id(LogIndex(UInt64.max), in: dropped)] {
        let answer = try await web.with("last-event-id", last).ok(watch)
        #expect(answer.events.map { $0["event"] } == ["gap"])
      }
    }
  }

  @Test("A reader that stalls delays no write, and then gets each long event once")
  func slowReader() async throws {
    try await withNewestWebGroup { servers, web in
      let long = put("a/1", Array(repeating: UInt8(ascii: "v"), count: 700_000))
      var written: [String] = []
      for _ in 0..<12 { written.append("\(try await servers[0].member.propose(long).index)") }
      let request = HTTPConnection.request(
        "GET", "/v1/metadata-events?prefix=a/&from=\(written[0])&follow=false")
      // On a busy machine the member may close the reader, because all tests share one budget.
      let raw = try await keepLooking(for: "the events") { () -> HTTPConnection.Answer? in
        let evictions = "aion_http_evicted_connections_total"
        let before = try await servers[0].metric(evictions)
        // The test and then one thread use it, never both at once.
        nonisolated(unsafe) let connection = try #require(HTTPConnection(port: web.port))
        #expect(connection.write(request))
        try await web.ok("PUT /v1/metadata/b", "{'text':'1'}")
        if let raw = await onThread({ connection.ask([]) }) { return raw }
        try #require(await servers[0].metric(evictions) > before)
        return nil
      }
      #expect(indexes(in: WebClient.Answer(raw: raw)) == written)
    }
  }

  @Test("It ends with a problem when its token is withdrawn, and at a stop", arguments: [401, 503])
  func interrupted(status: Int) async throws {
    try await withNewestWebGroup {
      $0.policy = policy("w")
    } _: { servers, web in
      async let stream = web.with("authorization", "Bearer w").ok(watch)
      try await servers[0].untilMetric("aion_http_waiting_requests 1")
      if status == 401 {
        try servers[0].renew(.plaintext(), policy("new"))
        _ = try await servers[0].member.propose(put("a/secret"))
      } else {
        await servers[0].close()
      }
      let answer = try await stream
      #expect(indexes(in: answer) == [])
      #expect(answer.events.last?["event"] == "problem")
      #expect(answer.events.last?["data"]?.contains("\"status\":\(status)") == true)
      #expect(answer.events.last?["data"]?.contains("open it again") == false)
    }
  }

  @Test("It counts against both limits on watchers", arguments: [true, false])
  func limits(isOfConnections: Bool) async throws {
    try await withNewestWebGroup {
      if isOfConnections { $0.apiConnections = 3 } else { $0.watchers = 1 }
    } _: { servers, web in
      var connection = HTTPConnection(port: web.port)
      #expect(connection?.write(HTTPConnection.request("GET", "/v1/metadata-events")) == true)
      try await servers[0].untilMetric("aion_http_waiting_requests 1")
      #expect(try await web("\(watch)&follow=false").status == 429)
      // An EventSource would give up for good at that status.
      let last = "\(servers[0].member.identity.cluster)-1"
      let source = web.with("accept", "text/event-stream").with("last-event-id", last)
      let postponed = try await source.ok(watch).events
      #expect(postponed.map { $0["event"] } == ["problem"])
      #expect(postponed.map { $0["id"] } == [last])
      connection = nil
      try await servers[0].untilMetric("aion_watchers 0")
      try await web.ok("\(watch)&follow=false")
    }
  }

  @Test("A page from elsewhere is refused, and so is a token in the address")
  func guards() async throws {
    try await withNewestWebGroup {
      $0.policy = policy("w")
    } _: { _, web in
      let foreign = web.with("authorization", "Bearer w").with("origin", "http://example.org")
      let ofPage = try await foreign(watch)
      #expect(ofPage.status == 403)
      let withToken = try await web("\(watch)&access_token=w")
      #expect(withToken.status == 401)
    }
  }
}
