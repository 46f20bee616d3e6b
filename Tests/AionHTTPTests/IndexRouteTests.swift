import AionServer
import ClusterRig
import Testing

@Suite("Indexes over HTTP", .serialized, .timeLimit(.minutes(5)))
struct IndexRouteTests {
  private let rows = "GET /v1/index-rows?prefix=j/&by=state,n"

  private func put(_ key: String, _ state: String, _ number: Int, on web: WebClient) async throws {
    try await web.ok(
      "PUT /v1/metadata/j/\(key)", #"{'text':'{\"state\":\"\#(state)\",\"n\":\#(number)}'}"#)
  }

  private func withJobs(_ body: (WebClient) async throws -> Void) async throws {
    try await withNewestWebGroup { _, web in
      for (key, number) in [("a", 30), ("b", 4), ("c", 200)] {
        try await put(key, "new", number, on: web)
      }
      try await put("d", "done", 5, on: web)
      #expect(try await web(rows)["sqlState"] == "ZA149")
      let index = "{'prefix':'j/','by':'state,n','unique':true}"
      #expect(try await web.ok("POST /v1/indexes", index).raw.text.contains(#"hasChanges":true"#))
      #expect(try await web.ok("POST /v1/indexes", index).raw.text.contains(#"hasChanges":false"#))
      try await body(web)
    }
  }

  private func keys(_ line: String, on web: WebClient) async throws -> String {
    try await web.ok(line).raw.text.matches(of: #/"key":"j/(.)"/#).map(\.1).joined()
  }

  @Test("Rows come in the order of their fields, within bounds")
  func bounds() async throws {
    try await withJobs { web in
      #expect(try await keys(rows, on: web) == "dbac")
      #expect(try await keys(rows + "&equal=%22new%22&from=30", on: web) == "ac")
      #expect(try await keys(rows + "&equal=%22new%22&before=200&reversed=true", on: web) == "ab")
      #expect(try await keys(rows + "&equal=%22new%22,4", on: web) == "b")
      for wrong in ["equal=new", "equal=1,2,3", "equal=1,2&from=3", "from=null", "from=1,2"] {
        let answer = try await web("\(rows)&\(wrong)")
        #expect(answer["sqlState"] == "ZA003", "\(wrong)")
      }
    }
  }

  @Test("All pages show the state of the first", arguments: [false, true])
  func pages(isReversed: Bool) async throws {
    try await withJobs { web in
      let line = rows + "&limit=2&reversed=\(isReversed)"
      let next = try #require(await web.ok(line)["next"])
      try await put("e", "new", 10, on: web)
      try await web.ok("DELETE /v1/metadata/j/d")
      let escaped = next.utf8.map { "%" + [$0].hexadecimal }.joined()
      let rest = try await keys("\(line)&after=\(escaped)", on: web)
      #expect(rest == (isReversed ? "bd" : "ac"))
    }
  }

  @Test("One request builds an index to its end, also with an idempotency key")
  func wholeBuild() async throws {
    try await withNewestWebGroup { servers, web in
      for first in [0, 2_000] {
        let puts: [Command] = (first..<first + 2_000).map {
          .putMetadata(Array("j/\($0)".utf8), value: Array(#"{"n":\#($0)}"#.utf8))
        }
        _ = try await servers[0].client.propose(CommandBatch(puts))
      }
      let index = "{'prefix':'j/','by':'n','unique':true}"
      for _ in 0..<2 { try await web.with("idempotency-key", "k").ok("POST /v1/indexes", index) }
      let listed = try await web.ok("GET /v1/indexes").raw.text
      #expect(listed.contains(#""isBuilt":true,"rows":4000"#), "\(listed)")
      #expect(
        try await web("PUT /v1/metadata/j/x", #"{'text':'{\"n\":0}'}"#)["sqlState"] == "ZA147")
    }
  }

  @Test("A request that would leave a useless or unfinished index is rejected")
  func wrongIndexes() async throws {
    try await withJobs { web in
      for (body, code) in [
        ("'prefix':'j/','by':'absent'", "ZA148"), ("'prefix':'j/','by':'a.b:optional'", "ZA003"),
        ("'prefix':'k','by':'n'", "ZA003"),
      ] {
        #expect(try await web("POST /v1/indexes", "{\(body)}")["sqlState"] == code, "\(body)")
      }
      let two = "{'kind':'buildIndex','prefix':'k/','by':'n'},{'kind':'deleteMetadata','key':'a'}"
      #expect(try await web("POST /v1/batch", "{'commands':[\(two)]}").status == 400)
      #expect(try await web(rows + "&after=j/a").status == 400)
      #expect(try await web.ok("GET /v1/indexes").raw.text.ranges(of: "isBuilt").count == 1)
      try await web.ok("POST /v1/indexes", "{'prefix':'k','by':'n','startingWith':true}")
    }
  }

  @Test("A deletion whose only bound is null deletes nothing")
  func nullBound() async throws {
    try await withJobs { web in
      let range = "'kind':'deleteMetadataRange','prefix':'j/','after':null"
      #expect(try await web("POST /v1/batch", "{'commands':[{\(range)}]}").status == 400)
      try await web.ok("POST /v1/batch", "{'commands':[{\(range),'before':'j/c'}]}")
      #expect(try await keys(rows, on: web) == "dc")
    }
  }

  @Test("A writer that knows nothing of the index is checked")
  func refusals() async throws {
    try await withJobs { web in
      for (text, code) in [(#"{\"state\":\"new\",\"n\":4.0}"#, "ZA147"), ("{}", "ZA148")] {
        let answer = try await web("PUT /v1/metadata/j/e", "{'text':'\(text)'}")
        #expect(answer.status == 409, "\(answer)")
        #expect(answer["sqlState"] == code, "\(answer)")
      }
    }
  }
}
