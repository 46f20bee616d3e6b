import AionModel
import AionPlane
import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("The HTTP interface", .timeLimit(.minutes(10)))
struct APITests {
  /// A request, its body, and a part of its answer.
  private static let tour: [(String, String?, String)] = [
    ("GET /v1/status", nil, "'role':'follower'"),
    ("POST /v1/default-database", "{'owner':'anna'}", "'database':'1'"),
    ("POST /v1/databases", "{'name':'shop','owner':'anna','cause':'a tour'}", "'database':'2'"),
    ("PUT /v1/databases/2/name", "{'to':'store'}", "'hasChanges':true"),
    ("PUT /v1/databases/2/owner", "{'to':'bert'}", ""),
    ("PUT /v1/databases/2/tablespace", "{'to':'7'}", ""),
    ("PUT /v1/databases/2/connection-limit", "{'to':5}", ""),
    ("PUT /v1/databases/2/allows-connections", "{'to':false}", ""),
    ("PUT /v1/databases/2/is-template", "{'to':false}", ""),
    (
      "GET /v1/databases/2", nil,
      "'tablespace':'7','connectionLimit':5,'isTemplate':false,'allowsConnections':false"
    ),
    ("GET /v1/databases?name=STORE", nil, "'name':'store','owner':'bert'"),
    ("PUT /v1/roles/anna", "{'passwordHash':'md5secret','validUntil':'2030-01-31T12:00:00Z'}", ""),
    ("GET /v1/roles", nil, "'validUntil':'2030-01-31T12:00:00.000Z'"),
    ("PUT /v1/roles/anna", "{'canLogin':true}", ""),
    ("GET /v1/roles/anna", nil, "'hasPassword':true"),
    ("PUT /v1/roles/eve", "{}", ""), ("DELETE /v1/roles/eve", nil, "'hasChanges':true"),
    ("PUT /v1/nodes/n%2F1", "{'rpcEndpoint':'a:1'}", ""),
    ("PUT /v1/nodes/n2", "{'rpcEndpoint':'b:1'}", ""),
    ("POST /v1/nodes/n2/attributes", "{'to':['zone=b']}", ""),
    ("GET /v1/nodes?limit=1", nil, #"'next':'n/1\u001f"#),
    ("GET /v1/nodes?after=n/1", nil, "'attributes':['zone=b']"),
    ("PUT /v1/policies/two", "{'voters':2}", ""),
    ("POST /v1/policy-attachments", "{'policy':'two','database':'2'}", ""),
    ("GET /v1/policies", nil, "'voters':2"), ("GET /v1/policies/two", nil, "'name':'two'"),
    ("POST /v1/tables", "{'database':'2','name':'t','shardCount':1}", "'table':'2/16384'"),
    ("PUT /v1/tables/2/16384/name", "{'to':'orders'}", ""),
    ("GET /v1/tables?database=2&name=orders", nil, "'shardCount':1"),
    ("POST /v1/shards/2/16384/shard-0/split", "{}", "'shard':'2/16384/shard-1'"),
    ("PUT /v1/shards/2%2F16384%2Fshard-1/placements", "{'to':['n/1:leader','n2:follower']}", ""),
    ("PUT /v1/shards/2/16384/shard-1/leader", "{'to':'n2'}", ""),
    ("GET /v1/shards/2/16384/shard-1", nil, "'placements':['n/1:follower','n2:leader']"),
    ("GET /v1/shards/2/16384/shard-1/why", nil, "'reasons':['"),
    ("GET /v1/shards/2/16384/shard-1/condition", nil, "'shard':'2/16384/shard-1','condition':'"),
    ("GET /v1/problems?limit=0", nil, "'items':[]"),
    (
      "GET /v1/shards?table=2/16384&node=n2&limit=1", nil,
      #"'end':'8000000000000000','isSealed':false}],'next':'2/16384/shard-0\\@"#
    ),
    ("GET /v1/tables/2/16384/route?key=a", nil, "'shard':'2/16384/shard-"),
    ("PUT /v1/shards/1/5/shard-0", "{'placements':['n2:leader']}", ""),
    ("POST /v1/read-snapshots", "{'shards':['1/5/shard-0']}", "'kind':'allocated'"),
    ("POST /v1/transactions", "{'coordinator':'n2','shards':['1/5/shard-0']}", "'txn':'1'"),
    ("POST /v1/transactions/1/prepare", "{'participants':[{'shard':'1/5/shard-0'}]}", ""),
    ("GET /v1/transactions?undecided=true", nil, "'participants':['1/5/shard-0@n2']"),
    ("PUT /v1/transactions/1/decision", "{'decision':'commit'}", ""),
    ("GET /v1/transactions/1", nil, "'committed'"),
    ("DELETE /v1/transactions/1", nil, ""), ("DELETE /v1/shards/1/5/shard-0", nil, ""),
    ("PUT /v1/metadata/a/b", "{'base64':'AMOp','expecting':'0'}", ""),
    ("GET /v1/metadata/a/b", nil, #"'value':'\\x00\\xc3\\xa9'"#),
    (
      "POST /v1/batch",
      """
      {'commands':[{'kind':'putMetadata','key':'a/c','value':''},{'kind':'putMetadata','key':'b',\
      'value':''}]}
      """,
      ""
    ),
    ("PUT /v1/metadata/p/1", #"{'text':'Z\\u00fcrich'}"#, ""),
    ("GET /v1/metadata/p/1", nil, #"'text':'Z\\u00fcrich'"#),
    ("PUT /v1/metadata/p/2", "{'base64':'/wA='}", ""),
    ("GET /v1/metadata/p/2", nil, "'base64':'/wA='"),
    ("DELETE /v1/metadata?prefix=p/", nil, ""),
    ("POST /v1/metadata-checks", "{'key':'p/1','expecting':'0'}", ""),
    ("POST /v1/metadata-prefix-checks", "{'prefix':'p/','count':0,'highestIndex':'0'}", ""),
    ("POST /v1/metadata-range-checks", "{'prefix':'a/','through':'a/b','count':1}", ""),
    ("GET /v1/metadata-keys?prefix=a/&reversed=true", nil, "{'items':[{'key':'a/c','index'"),
    ("GET /v1/metadata-count?prefix=a/", nil, "'count':2"),
    ("POST /v1/metadata-additions", "{'key':'c/1','amount':-2,'ttlMillis':3600000}", "'sum':'-2'"),
    ("PUT /v1/metadata/c/2", "{'text':'','ttlMillis':3600000,'needsRenewal':true}", ""),
    ("POST /v1/metadata-renewals", "{'key':'c/2','expecting':'INDEX'}", "'kind':'done'"),
    ("POST /v1/metadata-reads", "{'keys':['c/1','c/2','c/3']}", "'needsRenewal':true}}]"),
    ("DELETE /v1/metadata-range?from=c/1&through=c/2", nil, "'hasChanges':true"),
    ("POST /v1/sequences/ids/reserve", "{'count':10,'first':100}", "'first':'100'"),
    ("PUT /v1/metadata/i/1", #"{'text':'{\"n\":7}'}"#, ""),
    ("POST /v1/indexes", "{'prefix':'i/','by':'n'}", "'hasChanges':true"),
    ("GET /v1/indexes", nil, "'by':'n','unique':false,'isBuilt':true"),
    ("GET /v1/index-rows?prefix=i/&by=n&from=7", nil, "'key':'i/1'"),
    ("DELETE /v1/indexes?prefix=i/&by=n", nil, "'hasChanges':true"),
    ("PUT /v1/metadata-room", "{'to':4096}", ""), ("GET /v1/metadata-room", nil, "'room':4096"),
    ("GET /v1/metadata?prefix=a/&after=a/b", nil, "{'items':[{'database':'0','key':'a/c'"),
    ("DELETE /v1/metadata/b", nil, "'hasChanges':true"),
    ("GET /v1/metadata-changes?from=1&prefix=b", nil, "'edits':[{'key':'b'}]"),
    ("GET /v1/metadata-events?from=1&prefix=b&follow=false", nil, "{'key':'b','isDeleted':true}"),
    ("GET /v1/changes?from=1", nil, "'author':'admin, from 127.0.0.1','cause':'a tour'"),
    ("POST /v1/tables", "{'database':'2','name':'u','shardCount':1}", ""),
    ("PUT /v1/tables/2/16385/definition", "{'definition':'x','expecting':'INDEX'}", ""),
    ("GET /v1/tables/2/16385", nil, "'definition':'x'"),
    ("DELETE /v1/tables/2/16385?keep=true", nil, "is kept until"),
    ("GET /v1/dropped", nil, "'name':'u'"),
    ("POST /v1/dropped-tables/2/16385/undrop", "{'name':'v'}", ""),
    ("DELETE /v1/tables/2/16385", nil, ""),
    ("DELETE /v1/databases/2?keep=true", nil, ""),
    ("DELETE /v1/dropped-tables/2/16384", nil, ""),
    ("POST /v1/dropped-databases/2/undrop", "{}", ""),
    ("DELETE /v1/databases/2?keep=true", nil, ""),
    ("DELETE /v1/dropped-databases/2", nil, ""), ("DELETE /v1/policies/two", nil, ""),
    ("PUT /v1/nodes/n2/draining", "{'to':true}", ""),
    ("PUT /v1/nodes/n2/live", "{'isLive':false}", ""),
    ("GET /v1/nodes/n2", nil, "'isLive':false,'isDraining':true"), ("DELETE /v1/nodes/n2", nil, ""),
    ("PUT /v1/maintenance/paused", "{'to':true}", "'hasChanges':true"),
    ("POST /v1/nodes/h/host", host(1), "'standing':'live'"),
    ("POST /v1/nodes/h/stop", "{'forMilliseconds':1000}", ""),
    ("POST /v1/nodes/h/host", host(2, ",'inventory':{'highest':'0','unassigned':0}"), "'mark':'"),
    (
      "POST /v1/tables",
      "{'database':'1','name':'g','id':'9','shardCount':1,'leadership':'granted'}", ""
    ),
    ("POST /v1/shards/1/9/shard-0/split", "{}", "not known to split"),
    ("POST /v1/shards/1/9/shard-0/rebuild", "{'node':'h','force':true}", ""),
    ("POST /v1/shards/1/9/shard-0/recover", "{}", ""),
    ("GET /v1/space", nil, "'tables':[]"),
    ("GET /v1/orphans", nil, "'total':0"), ("DELETE /v1/orphans/1/9", nil, "'items':[]"),
    ("GET /v1/restore", nil, "'stage':'notRestored'"), ("POST /v1/restore", "{}", "no restore"),
  ]

  private static func host(_ sequence: Int, _ more: String = "") -> String {
    """
    {'rpcEndpoint':'h:1','agent':'1','disk':'1','timeToLiveMilliseconds':600000,\
    'sequence':'\(sequence)'\(more)}
    """
  }

  @Test("A follower serves the OpenAPI file, and answers each of its operations as it says")
  func operations() async throws {
    try await withWebGroup(of: 3) { servers, _ in
      let (web, file) = (try WebClient(servers[1]), try OpenAPIFile())
      let served = try await web.ok("GET /v1/openapi.json").raw.text
      #expect(
        try served == Checkout.text(of: OpenAPIFile.path),
        "save /v1/openapi.json as \(OpenAPIFile.path)")
      var (unused, index) = (Set(file.operations.map(\.name)), "")
      for (line, body, part) in Self.tour {
        let answer = try await web.ok(line, body?.replacing("INDEX", with: index))
        #expect(
          part.isEmpty || answer.raw.text.contains(part.replacing("'", with: "\"")),
          "\(line): \(answer)")
        #expect(
          !answer.raw.text.contains("md5secret") && answer.raw.headers["aion-cluster"]?.count == 32)
        let words = line.split(separator: " ").map(String.init)
        unused.remove(file.operation(words[0], words[1])?.name ?? "")
        index = answer["index"] ?? index
      }
      #expect(unused.isEmpty)
    }
  }

  @Test("A write with a key applies once, at any member, and after a restart")
  func idempotent() async throws {
    try await withWebGroup(of: 3) { servers, members in
      let body = "{'name':'shop','owner':'anna'}"
      let first = try await WebClient(servers[1]).with("idempotency-key", "k").ok(
        "POST /v1/databases", body)
      for server in servers {
        let web = try WebClient(server).with("idempotency-key", "k")
        #expect(try await web("POST /v1/databases", body).description == first.description)
        #expect(
          try await web("POST /v1/databases", "{'name':'blog','owner':'anna'}")["sqlState"]
            == "ZA021")
      }
      #expect(try await WebClient(servers[0])("POST /v1/databases", body)["sqlState"] == "42P04")
      #expect(servers[0].member.snapshot().keyClaims.count == 1)
      try await servers[2].member.compact()
      let name = try NodeID(servers[2].member.identity.nodeName)
      await servers[2].close()
      let again = try await members.start(name, at: servers[2].address) {
        $0.api = Address("127.0.0.1:0")
      }
      try await again.untilReady()
      #expect(again.member.snapshot().digest == servers[0].member.snapshot().digest)
      await again.close()
    }
  }

  @Test(
    "A request that is wrong is refused with its cause, and changes nothing",
    arguments: [
      ("POST /v1/databases", "{'name':'a'}", 400, "owner"),
      ("POST /v1/databases", "{'name':'a','owner':'b','expectedVersion':'1'}", 400, "unknown here"),
      ("POST /v1/databases", "{'name':'a','name':'b','owner':'b'}", 400, "twice"),
      ("POST /v1/databases", "{'name':'a','owner':'b','expectedCatalogVersion':'9'}", 409, "40001"),
      ("POST /v1/databases", "{'name':'a','owner':'b','tablespace':7}", 400, "string of digits"),
      ("POST /v1/databases", "{'name':", 400, "no JSON"),
      ("POST /v1/databases", String(repeating: "[", count: 17), 400, "16 deep"),
      (
        "POST /v1/batch",
        """
        {'commands':[{'kind':'putMetadata','key':'a','value':''},{'kind':'dropTable',\
        'table':'1/1'}]}
        """,
        404, "ZA001"
      ),
      ("POST /v1/batch", "{'commands':[{'kind':'confirmRestore'}]}", 400, "confirmRestore"),
      ("GET /v1/nodes?limit=1001", nil, 400, "1 to 1000"), ("GET /v1/nodes/%ff", nil, 400, "UTF-8"),
      ("GET /v1/nodes/n1", nil, 404, "no such node"), ("GET /v1/nothing", nil, 404, "openapi"),
      ("GET /v1/nodes?atLeast=99", nil, 409, "not reached"),
      ("DELETE /v1/status", nil, 405, "GET"), ("GET /v1/nodes/n1/live", nil, 405, "PUT"),
      (
        "POST /v1/nodes/h/host", host(1).replacing("'disk':'1'", with: "'disk':'0'"), 400,
        "above zero"
      ),
      ("POST /v1/batch", "{'commands':[{'kind':'dropTable'}]}", 400, "element 0"),
    ] as [(String, String?, Int, String)])
  func refused(line: String, body: String?, status: Int, words: String) async throws {
    try await withWebGroup { servers, _ in
      let before = servers[0].member.snapshot().digest
      let answer = try await WebClient(servers[0])(line, body)
      #expect(answer.status == status && answer.raw.text.contains(words), "\(answer)")
      #expect(servers[0].member.snapshot().digest == before)
    }
  }

  @Test("Other sites, other clusters, long bodies and lesser roles are refused")
  func guards() async throws {
    try await withWebGroup {
      $0.apiHosts = ["aion.test"]
      $0.policy = AccessPolicy(
        tokens: [.init("r", role: .reader), .init("w", role: .writer)], anonymousRole: nil,
        requiresReplicaCertificate: false)
      $0.policy.requiresNodeCertificate = true
    } _: { servers, _ in
      let nobody = try WebClient(servers[0])
      let writer = nobody.with("authorization", "Bearer w")
      let cases: [(WebClient, Int)] = [
        (writer, 200), (nobody, 401), (nobody.with("authorization", "Bearer x"), 401),
        (nobody.with("authorization", "Bearer r"), 403),
        (writer.with("host", "AION.test:1"), 200), (writer.with("host", "[::1]"), 200),
        (writer.with("host", "elsewhere.test"), 403),
        (writer.with("origin", "http://localhost"), 200),
        (writer.with("origin", "http://localhost:81"), 403), (writer.with("origin", "null"), 403),
        (writer.with("sec-fetch-site", "cross-site"), 403),
        (writer.with("content-type", "text/plain"), 415),
        (writer.with("aion-cluster", "0"), 409), (writer.with("content-length", "9000000"), 413),
      ]
      for (web, status) in cases {
        #expect(
          try await web("PUT /v1/metadata/a", "{'value':''}").status == status, "\(web.headers)")
      }
      #expect(try await writer("PUT /v1/nodes/n1", "{'rpcEndpoint':'a:1'}").status == 403)
      #expect(try await writer("POST /v1/nodes/h/host", Self.host(1)).status == 403)
      #expect(
        try await nobody("GET /console").raw.headers["www-authenticate"]?.hasPrefix("Basic") == true
      )
      #expect(try await nobody.with("authorization", "Basic OnI=")("GET /console").status == 200)
      try servers[0].renew(
        .plaintext(), AccessPolicy(anonymousRole: .reader, requiresReplicaCertificate: false))
      #expect(try await writer("GET /v1/status").status == 401)
    }
  }

  @Test("Waiting requests end with a change of their own, and there are only so many")
  func waiting() async throws {
    try await withWebGroup {
      $0.apiConnections = 3
    } _: { servers, _ in
      let web = try WebClient(servers[0])
      let next = "\(servers[0].member.snapshot().applied.next)"
      async let changes = keepLooking(for: "room to wait") { () -> WebClient.Answer? in
        let answer = try await web("GET /v1/changes?from=\(next)&prefix=own&wait=60")
        return answer.status == 200 ? answer : nil
      }
      try await keepLooking(for: "the room to be full") {
        try await web("GET /v1/changes?from=\(next)&wait=1").status == 429
      }
      try await web.ok("PUT /v1/metadata/other", "{'value':''}")
      let index = try await web.ok("PUT /v1/metadata/own", "{'value':''}")["index"]
      #expect(try await changes["changes.0.index"] == index)

      let first = try await web.ok("POST /v1/nodes/h/host", Self.host(1))
      #expect(first["leaseMilliseconds"] == "594000" && first["isComplete"] != "false")
      let known = ["registration", "version", "round"].map { ",'\($0)':'\(first[$0] ?? "")'" }
        .joined()
      async let news = web.ok("POST /v1/nodes/h/host", Self.host(2, known + ",'wait':true"))
      try await web.ok("POST /v1/default-database", "{'owner':'anna'}")
      try await web.ok("POST /v1/tables", "{'database':'1','name':'t','shardCount':1}")
      #expect(try await news["assignments.0.duty"] == "lead")
    }
  }

  @Test("A certificate gives its role over TLS, until it is revoked", .needs("curl"))
  func certificates() async throws {
    let folder = try LoopbackMembers()
    defer { folder.remove() }
    let certificates = try DevelopmentCertificates(in: "\(folder.folder)/certificates")
    let (own, anna) = (try certificates.replica("a"), try certificates.client("anna", .writer))
    var policy = AccessPolicy(anonymousRole: nil, requiresReplicaCertificate: true)
    try await withWebGroup { [policy] in
      ($0.security, $0.policy) = (.tls(own), policy)
    } _: { servers, _ in
      func curl(_ path: String, _ options: String...) async throws -> String {
        let url = "https://127.0.0.1:\(servers[0].apiAddress?.port ?? 0)/v1/\(path)"
        return try await Program.run(
          "curl", ["-s", "--noproxy", "*", "--cacert", own.authority, url] + options
        ).output
      }
      let identity = try #require(anna.identity)
      #expect(try await curl("status").contains("401"))
      #expect(
        try await curl(
          "default-database", "--cert", identity.certificate, "--key", identity.key, "--json",
          #"{"owner":"a"}"#
        ).contains("created"))
      #expect(
        try await curl("changes?from=1", "--cert", identity.certificate, "--key", identity.key)
          .contains("writer, certificate"))
      _ = try await servers[0].client.createDatabase(CreateDatabaseRequest(name: "own", owner: "a"))
      policy.revoked.insert(try Certificate(file: identity.certificate).serial)
      try servers[0].renew(.tls(own), policy)
      #expect(
        try await curl("status", "--cert", identity.certificate, "--key", identity.key).contains(
          "revoked"))
    }
  }
}
