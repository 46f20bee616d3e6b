import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("Every input of a request is heeded or refused", .timeLimit(.minutes(10)))
struct InputTests {
  @Test("A DELETE heeds its body, and refuses conditions in headers")
  func conditions() async throws {
    try await withWebGroup { servers, _ in
      let web = try WebClient(servers[0])
      try await web.ok("POST /v1/default-database", "{'owner':'anna'}")
      try await web.ok("PUT /v1/metadata/k", "{'value':'cluster','database':null}")
      try await web.ok("PUT /v1/metadata/k", "{'value':'one','database':'1'}")
      #expect(try await web.ok("GET /v1/metadata/k", "{'database':'1'}")["value"] == "one")
      #expect(try await web("DELETE /v1/metadata/k", "{'expecting':'1'}").status == 409)
      #expect(try await web("DELETE /v1/metadata/k", "{'expectin':'1'}").status == 400)
      for header in ["if-match", "if-none-match", "if-unmodified-since", "content-encoding"] {
        #expect(try await web.with(header, "1")("DELETE /v1/metadata/k")["sqlState"] == "0A000")
      }
      try await web.ok("DELETE /v1/metadata/k", "{'database':'1'}")
      #expect(try await web("GET /v1/metadata/k?database=1").status == 404)
      #expect(try await web.ok("GET /v1/metadata/k")["value"] == "cluster")
    }
  }

  @Test("A template with keys is rejected, because nothing would be copied")
  func template() async throws {
    try await withWebGroup { servers, _ in
      let web = try WebClient(servers[0])
      try await web.ok("POST /v1/databases", "{'name':'a','owner':'anna'}")
      try await web.ok("POST /v1/databases", "{'name':'b','owner':'anna','template':'a'}")
      try await web.ok("PUT /v1/metadata/k", "{'value':'one','database':'2'}")
      let refused = try await web("POST /v1/databases", "{'name':'c','owner':'x','template':'a'}")
      #expect(refused["sqlState"] == "0A000")
      #expect(try await web.ok("GET /v1/databases?name=c")["items.0"] == nil)
    }
  }

  @Test("Filters by database and schema filter, and a split comes with both of its shards")
  func filters() async throws {
    try await withWebGroup { servers, _ in
      let web = try WebClient(servers[0])
      try await web.ok("POST /v1/default-database", "{'owner':'anna'}")
      try await web.ok("PUT /v1/nodes/n", "{'rpcEndpoint':'n:1'}")
      try await web.ok("POST /v1/tables", "{'database':'1','name':'t','shardCount':1}")
      try await web.ok("POST /v1/shards/1/16384/shard-0/split", "{}")
      #expect(try await web.ok("GET /v1/tables?schema=nope")["items.0"] == nil)
      #expect(try await web.ok("GET /v1/tables?schema=PUBLIC")["items.0.name"] == "t")
      #expect(try await web.ok("GET /v1/changes?from=1&wait=0&database=77")["changes.0"] == nil)
      let own = try await web.ok("GET /v1/changes?from=1&wait=0&database=1")
      #expect(own["changes.2.shards.0.end"] == "8000000000000000", "\(own)")
      #expect(own["changes.2.shards.1.shard"] == "1/16384/shard-1" && own["changes.3"] == nil)
    }
  }

  @Test("A router follows a hand-over and a split of a granted shard by data alone")
  func grants() async throws {
    try await withWebGroup { servers, members in
      let web = try WebClient(servers[0])
      let plane = servers[0].client.within(.hour)
      let hosts = try await members.startHosts(["x", "y", "z"], engine: SharedLog(), on: plane)
      try await plane.bootstrapDefault(owner: "anna")
      let key = ShardKey(table: try await plane.createTable("t", in: .default, shards: 1), shard: 0)
      let next = try #require(
        try await plane.snapshot().shard(key)?.voters.first { $0.role == .follower }
      ).node
      try await plane.insist(on: .leader(next), of: key)
      try await plane.insist(on: .split(at: nil), of: key)
      let page = try await web.ok("GET /v1/changes?from=1&wait=0&table=\(key.table)")
      func last(_ action: String, _ path: String) -> String? {
        (0..<100).last { page["changes.\($0).commands.0.action"] == action }.flatMap {
          page["changes.\($0).\(path)"]
        }
      }
      #expect(
        last("grant", "commands.0.leader") == next.name
          && last("grant", "shards.0.leader") == next.name)
      #expect(last("divide", "shards.1.start") == "8000000000000000", "\(page)")
      for host in hosts { await host.stop(within: .zero) }
    }
  }

  @Test("A shard whose engine elects is split at once")
  func reportedSplit() async throws {
    try await withWebGroup { servers, _ in
      let web = try WebClient(servers[0])
      try await web.ok("POST /v1/default-database", "{'owner':'anna'}")
      try await web.ok(
        "POST /v1/nodes/a/host",
        "{'rpcEndpoint':'h:1','agent':'1','disk':'1','sequence':'1','leadership':'reported',"
          + "'timeToLiveMilliseconds':900000}")
      try await web.ok("POST /v1/tables", "{'database':'1','name':'t','id':'9','shardCount':1}")
      try await web.ok("POST /v1/shards/1/9/shard-0/split", "{}")
      #expect(try await servers[0].client.snapshot().shards().count == 2)
    }
  }

  @Test("Writes of different roles at all members succeed together, and keep the passwords")
  func roles() async throws {
    try await withWebGroup(of: 3) { servers, _ in
      try await withThrowingDiscardingTaskGroup { group in
        for number in 0..<12 {
          let web = try WebClient(servers[number % 3])
          group.addTask {
            try await web.ok("PUT /v1/roles/r\(number)", "{'passwordHash':'of r\(number)'}")
            try await web.ok("PUT /v1/roles/r\(number)", "{'canLogin':true}")
          }
        }
      }
      let roles = try await servers[0].client.roles()
      #expect(
        roles.count == 12
          && roles.allSatisfy { $0.canLogin && $0.passwordHash?.revealed == "of \($0.name)" })
    }
  }

  @Test(
    "A role keeps the password that the earlier commands of its batch leave",
    arguments: [
      ("'kind':'dropRole'", nil), ("'kind':'upsertRole','passwordHash':'new'", "new"),
      ("'kind':'upsertRole'", "old"),
    ] as [(String, String?)])
  func password(first: String, expected: String?) async throws {
    try await withWebGroup { servers, _ in
      let web = try WebClient(servers[0])
      try await web.ok("PUT /v1/roles/root", "{'passwordHash':'stays'}")
      try await web.ok("PUT /v1/roles/eve", "{'passwordHash':'old'}")
      let second =
        "{'kind':'upsertRole','name':'eve'," + "'validUntil':'2030-01-31T12:00:00.123456+00:00'}"
      try await web.ok("POST /v1/batch", "{'commands':[{\(first),'name':'EVE'},\(second)]}")
      let role = try await servers[0].client.role(named: "eve")
      #expect(
        role?.passwordHash?.revealed == expected
          && role?.validUntil?.description == "2030-01-31T12:00:00.123Z")
    }
  }
}
