import AionPlane
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("The role keys", .timeLimit(.minutes(10)))
struct KeyRoleTests {
  private let invoices = Keyspace<Int>("billing/")
  private let plans = Keyspace<Int>("plans/")
  private let orders = Keyspace<Int>("shop/")

  private func policy(billing: AccessToken?) -> AccessPolicy {
    var tokens = [AccessToken("root", role: .admin), AccessToken(keys: "shop", writing: ["shop/"])]
    if var billing {
      billing.name = "billing"
      tokens.append(billing)
    }
    return AccessPolicy(tokens: tokens, anonymousRole: nil, requiresReplicaCertificate: false)
  }

  private var standard: AccessPolicy {
    policy(billing: AccessToken(keys: "bill", reading: ["plans/"], writing: ["billing/", "hold/"]))
  }

  /// Runs `body` with the members, and with billing's client, which reaches only the last of them.
  private func withBilling(
    members count: Int = 1, _ body: ([MemberServer], RemoteControlPlane) async throws -> Void
  ) async throws {
    try await withWebGroup(of: count) {
      $0.policy = standard
    } _: { servers, _ in
      try await keepLooking(for: "the newest level") {
        servers.allSatisfy { $0.member.snapshot().featureLevel == .newest }
      }
      try await servers[0].member.put(7, at: "gold", in: plans)
      try await servers[0].member.put(8, at: "secret", in: orders)
      var configuration = RemoteConfiguration(addresses: [servers[count - 1].address], name: "b")
      configuration.token = "bill"
      configuration.isRelayed = true
      configuration.timeout = .hour
      try await withRemoteControlPlane(configuration) { try await body(servers, $0) }
    }
  }

  private func expectForbidden(
    at place: SourceLocation = #_sourceLocation, _ call: () async throws -> Void
  ) async {
    let error = await #expect(throws: ClusterError.self, sourceLocation: place) { try await call() }
    #expect(error?.sqlState == "42501", "\(String(describing: error))", sourceLocation: place)
  }

  @Test("Values, listings, transactions and holds work through a follower, and nothing else")
  func library() async throws {
    try await withBilling(members: 3) { servers, plane in
      try await plane.put(1, at: "a", in: invoices)
      try await plane.whileHolding("job", in: Keyspace("hold/"), ttl: .hour) { hold in
        try await hold.atomically { edit in
          let price = try await edit.get("gold", from: plans) ?? 0
          let count = try await edit.list(invoices).count
          try edit.put(price + count, at: "b", in: invoices)
        }
      }
      let stored = try await plane.list(invoices, limit: 10)
      #expect(stored.map(\.value) == [1, 8])
      #expect(try await plane.count(invoices) == 2)
      #expect(try await plane.status().usedSpace == nil)
      await expectForbidden { try await plane.put(0, at: "gold", in: plans) }
      await expectForbidden { _ = try await plane.get("secret", from: orders) }
      await expectForbidden { _ = try await plane.count(Keyspace<Int>("")) }
      await expectForbidden { _ = try await plane.snapshot() }
      await expectForbidden { try await plane.upsertRole(.superuser(named: "me")) }
      await expectForbidden { try await plane.atomically { _ = try await $0.list(orders) } }
      await expectForbidden { for try await _ in plane.observe(orders) {} }
      await expectForbidden { for try await _ in plane.changes(from: 1) {} }
      let first = try #require(servers[0].member.snapshot().metadata(Array("billing/a".utf8)))
      let change = try await servers[0].member.changePage(from: first.index).changes[0]
      #expect(change.batch.origin?.author?.role == "keys")
    }
  }

  @Test(
    "A watch has only its own part of a batch, and ends with its credential", arguments: [0, 1])
  func watching(withdrawal: Int) async throws {
    try await withBilling { servers, plane in
      let start = servers[0].member.snapshot().applied.next
      var changes = plane.metadataChanges(prefix: Array("billing/".utf8), from: start)
        .makeAsyncIterator()
      try await servers[0].member.atomically { edit in
        try edit.put(1, at: "a", in: orders)
        try edit.put(2, at: "a", in: invoices)
      }
      #expect(try await changes.next()?.edits.map(\.key) == [Array("billing/a".utf8)])
      let web = try WebClient(servers[0]).with("Authorization", "Bearer bill")
      async let poll = web("GET /v1/metadata-changes?prefix=billing/&from=\(start.next)&wait=60")
        .status
      try await servers[0].untilMetric("aion_http_waiting_requests 1")
      let narrowed = [nil, AccessToken(keys: "bill", writing: ["other/"])][withdrawal]
      try servers[0].renew(.plaintext(), policy(billing: narrowed))
      #expect(try await poll == 401)
      await #expect(throws: ClusterError.self) { try await changes.next() }
    }
  }

  @Test("An observer goes on after a gap, and a writer after its token was a writer's")
  func goingOn() async throws {
    try await withBilling { servers, plane in
      try servers[0].renew(.plaintext(), policy(billing: AccessToken("bill", role: .writer)))
      try await keepLooking(for: "the wider role") { (try? await plane.roles()) != nil }
      try await plane.put(1, at: "a", in: invoices)
      try servers[0].renew(.plaintext(), standard)
      try await keepLooking(for: "the narrow role") { (try? await plane.roles()) == nil }
      var observed = plane.observe(invoices).makeAsyncIterator()
      #expect(try await observed.next()?.count == 1)
      try await plane.atomically { edit in
        for number in 0..<1_500 { try edit.put(0, at: "many/\(number)", in: invoices) }
      }
      #expect(try await observed.next()?.count == 1_501)
      try await plane.deleteMetadata(prefix: Array("billing/many/".utf8))
      #expect(try await observed.next()?.count == 1)
    }
  }

  @Test("Each route of HTTP is refused, unless it is one for keys")
  func routes() async throws {
    let open: Set = [
      "listMetadata", "listMetadataKeys", "getMetadata", "countMetadata", "listMetadataChanges",
      "putMetadata", "deleteMetadata", "deleteMetadataPrefix", "checkMetadata",
      "checkMetadataPrefix", "checkMetadataRange", "applyBatch", "getStatus", "addToMetadata",
      "renewMetadata", "deleteMetadataRange", "reserveNumbers", "getManyMetadata", "watchMetadata",
      "listIndexes", "listIndexRows", "buildIndex", "dropIndex",
    ]
    try await withBilling { servers, _ in
      let web = try WebClient(servers[0]).with("Authorization", "Bearer bill")
      for operation in try OpenAPIFile().operations {
        let path = operation.path.replacing(/\{.*\}/, with: "billing/1")
        let answer = try await web("\(operation.method) \(path)")
        let isClosed = answer["detail"]?.contains("may not use \(operation.name);") == true
        #expect(isClosed != open.contains(operation.name), "\(operation.name): \(answer)")
      }
      for page in ["/console", "/console/keys", "/console/key?key=billing/a"] {
        #expect(try await web("GET \(page)").status == 403)
      }
    }
  }

  @Test("The routes for keys serve its own, and refuse those of others")
  func ownRoutes() async throws {
    let requests: [(String, String?)] = [
      ("PUT /v1/metadata/Pa", "{'text':'1'}"), ("GET /v1/metadata/Pa", nil),
      ("GET /v1/metadata?prefix=P", nil), ("GET /v1/metadata-keys?prefix=P", nil),
      ("GET /v1/metadata-count?prefix=P", nil),
      ("GET /v1/metadata-changes?prefix=P&from=1&wait=0", nil),
      ("GET /v1/metadata-events?prefix=P&from=1&follow=false", nil),
      ("POST /v1/metadata-checks", "{'key':'Pb','expecting':'0'}"),
      ("POST /v1/metadata-range-checks", "{'prefix':'P','count':1}"),
      ("POST /v1/batch", "{'commands':[{'kind':'deleteMetadata','key':'Pb'}]}"),
      ("DELETE /v1/metadata/Pa", nil), ("DELETE /v1/metadata?prefix=P", nil),
      ("POST /v1/metadata-prefix-checks", "{'prefix':'P','count':0,'highestIndex':'0'}"),
      ("POST /v1/metadata-additions", "{'key':'Pc','amount':1}"),
      ("PUT /v1/metadata/Pd", "{'text':'1','ttlMillis':3600000}"),
      ("POST /v1/metadata-reads", "{'keys':['billing/c','Pc','plans/gold']}"),
      ("DELETE /v1/metadata-range?from=Pa&before=Pz", nil),
      ("POST /v1/sequences/Pids/reserve", "{}"),
      ("POST /v1/indexes", "{'prefix':'Pi/','by':'n'}"), ("GET /v1/indexes?prefix=P", nil),
      ("GET /v1/index-rows?prefix=Pi/&by=n", nil), ("DELETE /v1/indexes?prefix=Pi/&by=n", nil),
    ]
    try await withBilling(members: 3) { servers, _ in
      let web = try WebClient(servers[2]).with("Authorization", "Bearer bill")
      for (prefix, status) in [("billing/", 200), ("shop/", 403), ("bill", 403)] {
        for (line, body) in requests {
          let words = line.split(separator: " ")
          let answer = try await web(
            "\(words[0]) \(words[1].replacing("P", with: prefix))",
            body?.replacing("'P", with: "'\(prefix)"))
          #expect(answer.status == status, "\(prefix) \(line): \(answer)")
        }
      }
      #expect(try await web("GET /v1/metadata?prefix=billing/&database=1").status == 403)
      let role = "{'commands':[{'kind':'upsertRole','name':'me'}]}"
      #expect(try await web("POST /v1/batch", role).status == 403)
    }
  }

  @Test("A renewal, a range and a get of many keys cannot reach beyond the prefixes")
  func beyondPrefixes() async throws {
    try await withBilling { servers, _ in
      let web = try WebClient(servers[0]).with("Authorization", "Bearer bill")
      let put = "{'text':'1','ttlMillis':3600000,'needsRenewal':true}"
      let index = try #require(await web.ok("PUT /v1/metadata/billing/a", put)["index"])
      let requests: [(String, String?, Int)] = [
        ("POST /v1/metadata-renewals", "{'key':'billing/a','expecting':'\(index)'}", 200),
        ("POST /v1/metadata-renewals", "{'key':'plans/gold','expecting':'\(index)'}", 403),
        ("POST /v1/metadata-additions", "{'key':'plans/gold','amount':0}", 403),
        ("DELETE /v1/metadata-range?from=billing/a&before=hold/z", nil, 403),
        ("POST /v1/metadata-reads", "{'keys':['billing/a'],'database':'1'}", 403),
        ("POST /v1/metadata-reads", "{'keys':[],'database':'99'}", 200),
      ]
      for (line, body, status) in requests {
        #expect(try await web(line, body).status == status, "\(line) \(body ?? "")")
      }
    }
  }

  @Test("Two holders may choose the same idempotency key, and each write applies once")
  func idempotency() async throws {
    try await withBilling(members: 3) { servers, _ in
      var indexes: [String?] = []
      for server in [servers[1], servers[0]] {
        for (token, key) in [("bill", "billing/a"), ("shop", "shop/a"), ("root", "a")] {
          let web = try WebClient(server).with("Authorization", "Bearer \(token)")
            .with("Idempotency-Key", "1")
          indexes.append(try await web.ok("PUT /v1/metadata/\(key)", "{'text':'1'}")["index"])
        }
      }
      #expect(Set(indexes).count == 3)
      #expect(indexes.prefix(3) == indexes.suffix(3))
    }
  }

  @Test("A certificate has the role, whatever anonymous clients may do, and aionctl works with it")
  func certificate() async throws {
    let folder = try LoopbackMembers()
    defer { folder.remove() }
    let certificates = try DevelopmentCertificates(in: "\(folder.folder)/certs")
    try await withWebGroup {
      $0.security = .tls(try certificates.replica("a"))
      $0.policy = AccessPolicy(anonymousRole: .reader, requiresReplicaCertificate: true)
    } _: { servers, _ in
      let made = try await Program.run(
        "aionctl",
        ["certs", "client", "b", "--role", "keys", "--write", "a/", "--write", "größe 1%/"]
          + ["-d", certificates.folder])
      try #require(made.exitCode == 0, "\(made.errors)")
      let claims = try Certificate(file: "\(certificates.folder)/client-b.pem").claims
      #expect(claims.uris == ["aion:keys:write:a/", "aion:keys:write:gr%C3%B6%C3%9Fe%201%25/"])
      func aionctl(_ words: String..., input: String = "") async throws -> Program {
        let files = [
          "--authority": "ca.pem", "--certificate": "client-b.pem", "--key": "client-b.key",
        ]
        let access = files.flatMap { [$0, "\(certificates.folder)/\($1)"] }
        return try await Program.run(
          "aionctl", ["-s", "\(servers[0].address)"] + access + words, input: input.utf8)
      }
      let outside = try await aionctl("metadata", "put", "foreign/a", "1")
      #expect(outside.errors.contains("may not write"), "\(outside)")
      let lines = ["a/", "größe 1%/"].flatMap { prefix in
        (100..<200).map { #"{"key":"\#(prefix)\#($0)","text":"1"}"# + "\n" }
      }
      for written in [200, 0] {
        let run = try await aionctl("metadata", "import", "-", "--json", input: lines.joined())
        #expect(run.output.contains(/"written": ?(\d+)/), "\(run.errors)")
        #expect(run.output.firstMatch(of: /"written": ?(\d+)/).flatMap { Int($0.1) } == written)
      }
      #expect(try await aionctl("metadata", "export", "a/").output == lines.prefix(100).joined())
      _ = try await servers[0].member.next(NumberSequence("b/id"))
      let own = #"{"sequence":"a/id","next":50}"# + "\n"
      #expect(try await aionctl("metadata", "import", "-", input: own).exitCode == 0)
      #expect(try await aionctl("metadata", "export", "a/none").output == own)
      let foreign = try await aionctl(
        "metadata", "import", "-", input: own.replacing("a/", with: "b/"))
      #expect(foreign.errors.contains("no key was written"))
      #expect(try await aionctl("metadata", "delete", "--prefix", "a/", "--yes").exitCode == 0)
      #expect(try await aionctl("hold", "a/job", "--ttl", "1h", "--", "true").exitCode == 0)
      #expect(try await aionctl("metadata", "add", "a/n", "-2", "--ttl", "1h").output == "-2\n")
      #expect(try await aionctl("metadata", "get", "a/n", "größe 1%/100").exitCode == 0)
      #expect(try await aionctl("metadata", "get", "a/n", "b").errors.contains("role keys"))
      #expect(try await aionctl("metadata", "keep", "a/w", "1", "--", "true").exitCode == 0)
      let range = try await aionctl("metadata", "delete", "--prefix", "a/", "--after", "a/m", "-y")
      #expect(range.errors.contains("1 key at entry"))
      #expect(try await aionctl("metadata", "delete", "--after", "a/m", "-y").exitCode == 1)
      #expect(try await aionctl("metadata", "list").exitCode == 1)
      #expect(try await aionctl("roles").errors.contains("role keys"))
      #expect(try await aionctl("status", "--check").exitCode == 1)
    }
  }
}
