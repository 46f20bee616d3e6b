import AionServer
import ClusterRig
import ServerSupport
import Testing

@Suite("Metadata over HTTP", .serialized, .timeLimit(.minutes(5)))
struct MetadataRouteTests {
  @Test("Text is stored as it is, and a value has exactly one form")
  func values() async throws {
    try await withWebGroup { servers, _ in
      let web = try WebClient(servers[0])
      try await web.ok("PUT /v1/metadata/k", #"{'text':'{\'n\': \'Z\\u00fcrich\'}'}"#)
      for body in ["{}", "{'text':'a','value':'a'}", "{'base64':'a'}", "{'base64':'===='}"] {
        #expect(try await web("PUT /v1/metadata/k", body).status == 400, "\(body)")
      }
      #expect(
        try await servers[0].member.get("k", from: Keyspace<[String: String]>("")) == [
          "n": "Zürich"
        ])
    }
  }

  @Test(
    "A backslash in a field that has escapes in answers is refused",
    arguments: [
      ("PUT /v1/metadata/k", #"{'value':'{\'path\':\'C:\\\\new\'}'}"#, "text"),
      ("PUT /v1/metadata/k", #"{'value':'C:\\new'}"#, "base64"),
      (
        "POST /v1/batch", #"{'commands':[{'kind':'putMetadata','key':'k','value':'\\x41'}]}"#,
        "text"
      ),
      ("POST /v1/tables", #"{'database':'1','name':'t','definition':'\\\\'}"#, "definitionText"),
      ("PUT /v1/tables/1/16384/definition", #"{'definition':'\\\\'}"#, "definitionBase64"),
    ])
  func backslash(line: String, body: String, advised: String) async throws {
    try await withWebGroup { servers, _ in
      let answer = try await WebClient(servers[0])(line, body)
      #expect(answer.status == 400)
      #expect(answer["detail"]?.contains("\"\(advised)\"") == true, "\(answer)")
    }
  }

  @Test("A batch with a failed condition is refused, and so is the deletion of an empty prefix")
  func conditions() async throws {
    try await withWebGroup { servers, _ in
      let web = try WebClient(servers[0])
      let index = try await servers[0].member.put(1, at: "a", in: Keyspace<Int>("n/"))
      let batch = """
        {'commands':[{'kind':'checkMetadata','key':'n/a','expecting':'\(index)'},\
        {'kind':'checkMetadataPrefix','prefix':'n/','count':1,'highestIndex':'\(index)'},\
        {'kind':'putMetadata','key':'n/b','text':'2'}]}
        """
      try await web.ok("POST /v1/batch", batch)
      #expect(try await web("POST /v1/batch", batch)["sqlState"] == "ZA026")
      for path in ["/v1/metadata", "/v1/metadata?prefix="] {
        #expect(try await web("DELETE " + path).status == 400)
      }
      #expect(servers[0].member.snapshot().metadata(prefix: []).entries.count == 2)
    }
  }

  @Test("Ranges are listed either way, counted, and checked as far as they were read")
  func ranges() async throws {
    try await withWebGroup { servers, _ in
      let (web, numbers) = (try WebClient(servers[0]), Keyspace<Int>("n/"))
      let index = try await servers[0].member.put(1, at: "a", in: numbers)
      for key in ["b", "c", "d"] { try await servers[0].member.put(1, at: key, in: numbers) }
      let last = try await web("GET /v1/metadata?prefix=n/&reversed=true&limit=2")
      #expect(last["items.1.key"] == "n/c")
      let keys = try await web("GET /v1/metadata-keys?after=n/a&before=n/d&reversed=true&limit=1")
      #expect(keys["items.0.key"] == "n/c")
      #expect(!keys.raw.text.contains("value"))
      #expect(try await web("GET /v1/metadata-count?prefix=n/&after=n/a").raw.text.contains(":3,"))
      let head = """
        {'commands':[{'kind':'checkMetadataRange','prefix':'n/','through':'n/a','count':1,\
        'highestIndex':'\(index)'},{'kind':'deleteMetadata','key':'n/a'}]}
        """
      try await web.ok("POST /v1/batch", head)
      #expect(try await web("POST /v1/batch", head)["sqlState"] == "ZA026")
      try await web.ok("POST /v1/metadata-range-checks", "{'from':'n/c','count':2}")
    }
  }

  @Test("Pinned pages are of one state beside writes, and a state that is not kept gives 410")
  func pinned() async throws {
    try await withWebGroup { servers, _ in
      let (web, numbers) = (try WebClient(servers[0]), Keyspace<Int>("n/"))
      let first = try await servers[0].member.put(1, at: "a", in: numbers)
      // A machine that stalls for the ten seconds of a pin makes the client begin again.
      while true {
        try await servers[0].member.put(2, at: "b", in: numbers)
        let index = try #require(await web("GET /v1/metadata?limit=1&pin=true")["index"])
        try await servers[0].member.delete("b", from: numbers)
        let second = try await web("GET /v1/metadata?after=n/a&at=\(index)")
        if second.status == 410 { continue }
        #expect(second["index"] == index)
        #expect(second.raw.text.contains("n/b"))
        break
      }
      #expect(try await web("GET /v1/metadata?at=\(first)").status == 410)
    }
  }

  @Test("Only an admin sets the room", arguments: [(ClientRole.writer, 403), (.admin, 200)])
  func room(role: ClientRole, status: Int) async throws {
    try await withWebGroup {
      $0.policy = AccessPolicy(tokens: [], anonymousRole: role, requiresReplicaCertificate: false)
    } _: { servers, _ in
      let web = try WebClient(servers[0])
      #expect(try await web("PUT /v1/metadata-room", "{'to':4096}").status == status)
      let batch = "{'commands':[{'kind':'setMetadataRoom','to':4096}]}"
      #expect(try await web("POST /v1/batch", batch).status == status)
      #expect(try await web("GET /v1/metadata-room").raw.text.contains(":4096") == (status == 200))
    }
  }

  @Test("The refusal of a full room names the operation that raises it")
  func fullRoom() async throws {
    try await withNewestWebGroup { _, web in
      try await web.ok("PUT /v1/metadata-room", "{'to':4096}")
      let text = String(repeating: "a", count: 4_096)
      let answer = try await web("PUT /v1/metadata/k", "{'text':'\(text)'}")
      #expect(answer["detail"]?.hasSuffix("setMetadataRoom") == true, "\(answer)")
    }
  }

  @Test("A reader can read in a transaction, but not try commands; the console shows the writes")
  func reader() async throws {
    try await withWebGroup {
      $0.policy = AccessPolicy(
        tokens: [], anonymousRole: .reader, requiresReplicaCertificate: false)
    } _: { servers, _ in
      let (plane, numbers) = (servers.client, Keyspace<Int>("n/"))
      try await servers[0].member.atomically {
        try $0.put(await $0.list(numbers).count, at: "a", in: numbers)
      }
      #expect(try await plane.atomically { try await $0.get("a", from: numbers) } == 0)
      let refusal = await #expect(throws: ClusterError.self) {
        try await plane.atomically { edit in
          try await edit.createDatabase(CreateDatabaseRequest(name: "shop", owner: "anna"))
          Issue.record("the member has tried the command")
        }
      }
      #expect(refusal?.sqlState == "42501")
      #expect(try await WebClient(servers[0])("GET /console/changes").raw.text.contains("put 1 B"))
      await plane.close()
    }
  }
}
