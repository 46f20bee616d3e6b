import AionServer
import ClusterRig
import Foundation
import ServerSupport
import Testing

@Suite("The pages of a list over HTTP show one state", .serialized, .timeLimit(.minutes(10)))
struct ListingRouteTests {
  private let numbers = Keyspace<Int>("n/")

  private func fill(_ plane: some CommandProposer) async throws {
    try await plane.atomically { edit in
      for key in ["a", "b", "c"] { try edit.put(100, at: key, in: numbers) }
    }
  }

  private func next(of page: WebClient.Answer) throws -> String {
    try #require(page["next"]?.addingPercentEncoding(withAllowedCharacters: .alphanumerics))
  }

  @Test("A long page has each key once, in order", arguments: [false, true])
  func long(isReversed: Bool) async throws {
    try await withWebGroup { servers, _ in
      try await servers[0].member.atomically { edit in
        for number in 100..<400 { try edit.put(number, at: "\(number)", in: numbers) }
      }
      let web = try WebClient(servers[0])
      let page = try await web.ok("GET /v1/metadata?prefix=n/&limit=1000&reversed=\(isReversed)")
      let texts = (100..<400).map { "\($0)" }
      #expect((0..<300).map { page["items.\($0).text"] } == (isReversed ? texts.reversed() : texts))
      #expect(page["next"] == nil)
    }
  }

  @Test(
    "A write between two pages is not seen, also with the parameters of release 0.7.0",
    arguments: [("", "after"), ("&reversed=true", "before"), ("&pin=true", "at=INDEX&after")])
  func kept(options: String, bound: String) async throws {
    try await withWebGroup { servers, _ in
      let (web, list) = (try WebClient(servers[0]), "GET /v1/metadata?prefix=n/&limit=1\(options)")
      try await fill(servers[0].member)
      let first = try await web.ok(list)
      let index = try #require(first["index"])
      try await servers[0].member.put(60, at: "b", in: numbers)
      let second = try await web.ok(
        "\(list)&\(bound.replacing("INDEX", with: index))=\(try next(of: first))")
      #expect(second["items.0.key"] == "n/b")
      #expect(second["items.0.text"] == "100")
      #expect(second["index"] == index)
    }
  }

  @Test("Another member goes on if the rest is unchanged, and keeps its state from then on")
  func otherMember() async throws {
    try await withWebGroup(of: 3) { servers, _ in
      let webs = try servers.map { try WebClient($0) }
      let list = "GET /v1/metadata?prefix=n/&limit=1"
      try await fill(servers[0].member)
      let first = try await webs[0].ok(list)
      try await servers[0].member.put(1, at: "a", in: numbers)
      let second = try await webs[1].ok("\(list)&after=\(try next(of: first))")
      #expect(second["index"] == first["index"])
      try await servers[0].member.put(1, at: "c", in: numbers)
      let last = "\(list)&after=\(try next(of: second))"
      #expect(try await webs[1](last)["items.0.text"] == "100")
      let refusal = try await webs[2](last)
      #expect(refusal.status == 410)
      #expect(refusal["detail"]?.contains("list again") == true)
    }
  }

  @Test("Counts and conditions take next as its key, and a key that looks like it stays a key")
  func bounds() async throws {
    try await withWebGroup { servers, _ in
      let web = try WebClient(servers[0])
      try await fill(servers[0].member)
      let page = try await web.ok("GET /v1/metadata?prefix=n/&limit=1")
      #expect(try await web("GET /v1/metadata-count?after=\(try next(of: page))")["count"] == "2")
      let text = try #require(page["next"]).replacing("\\", with: "\\\\")
      for (name, count) in [("after", 2), ("before", 0), ("from", 3), ("through", 1)] {
        try await web.ok("POST /v1/metadata-range-checks", "{'\(name)':'\(text)','count':\(count)}")
      }
      let plain = try await web.ok("GET /v1/metadata?after=n/a%5C%5C@1.1.0")
      #expect(plain["items.0.key"] == "n/b")
      #expect(try await web("GET /v1/metadata?at=1&after=\(try next(of: page))").status == 400)
      let after = try #require(page["next"])
      try await servers[0].member.delete("c", from: numbers)
      #expect(try await servers[0].aionctl("metadata list n/ --after \(after)").contains("n/c"))
    }
  }

  private static let lists: [(String, Command)] = [
    (
      "databases?", .createDatabase(CreateDatabaseRequest(name: "z", owner: "a"), createdAt: .epoch)
    ),
    ("roles?", .upsertRole(ClusterRoleDescriptor(name: "z"))),
    ("nodes?", .upsertNode(NodeDescriptor(id: "z", rpcEndpoint: "z:1"))),
    ("policies?", .setPolicy(PlacementPolicy(name: "z"))),
    ("transactions?", .decideTxn(2, .abort)),
    ("tables?", .dropKeeping(.table(TableKey(database: 2, relation: 16_385)))),
    ("shards?", .dropKeeping(.table(TableKey(database: 2, relation: 16_385)))),
    ("shards?table=2/16384&", .dropKeeping(.table(TableKey(database: 2, relation: 16_384)))),
  ]

  @Test("A list of the catalog goes on in its kept state, or while unchanged", arguments: lists)
  func catalog(path: String, change: Command) async throws {
    try await withWebGroup { servers, _ in
      let (web, plane) = (try WebClient(servers[0]), servers[0].member)
      try await servers[0].fillShop()
      try await plane.createTable("more", in: 2, shards: 1)
      let busy = try await plane.createTable("busy", in: 2, shards: 1)
      for name in ["a", "a1"] {
        let commands: [Command] = [
          .createDatabase(CreateDatabaseRequest(name: name, owner: "a"), createdAt: .epoch),
          .upsertRole(ClusterRoleDescriptor(name: name)), .setPolicy(PlacementPolicy(name: name)),
          .beginTxn(.singleShard(ShardKey(table: busy, shard: 0))),
        ]
        _ = try await plane.propose(CommandBatch(commands))
      }
      let list = "GET /v1/\(path)"
      let unkept =
        "\(list)pin=false&after=\(try next(of: await web.ok("\(list)limit=1&pin=false")))"
      let rest = try await web.ok(unkept).raw.text
      try await plane.put(1, at: "other", in: numbers)
      #expect(try await web(unkept).raw.text == rest)
      let kept = "\(list)after=\(try next(of: await web.ok("\(list)limit=1")))"
      let before = try await web.ok(kept).raw.text
      _ = try await plane.propose(change)
      #expect(try await web(unkept).status == 410)
      #expect(try await web(kept).raw.text == before)
    }
  }

  @Test("The console's further keys are of the first page's state, or it says to list again")
  func console() async throws {
    try await withWebGroup { servers, _ in
      let (web, plane) = (try WebClient(servers[0]), servers[0].member)
      try await plane.atomically { edit in
        for key in 100...200 { try edit.put(1, at: "\(key)", in: numbers) }
      }
      let first = try await web.ok("GET /console/keys?prefix=n/").raw.text
      let query = try #require(first.firstMatch(of: /keys\?([^"]*)">Further keys/)).1
        .replacing("&amp;", with: "&")
      try await plane.delete("200", from: numbers)
      #expect(try await web.ok("GET /console/keys?\(query)").raw.text.contains("n/200"))
      let lost = query.replacing(/%40\d+\.\d+/, with: "%401.1")
      let page = try await web.ok("GET /console/keys?\(lost)").raw.text
      #expect(page.contains("have changed since the first page"), "\(page)")
    }
  }

  @Test(
    "So are its further databases, tables and replicas",
    arguments: [
      ("databases", "db100"), ("database?id=2", "t100"), ("node?name=n1", "t100"),
    ])
  func consoleCatalog(view: String, last: String) async throws {
    try await withWebGroup { servers, _ in
      let (web, plane) = (try WebClient(servers[0]), servers[0].member)
      try await plane.upsertNode(NodeDescriptor(id: "n1", rpcEndpoint: "n1:1"))
      let dropped = try await plane.atomically { edit in
        var ids: [DatabaseID] = []
        for number in 0...100 {
          let request = CreateDatabaseRequest(name: "db\(number)", owner: "a")
          ids.append(try await edit.createDatabase(request).id)
        }
        return [ids[0], ids[100]]
      }
      for number in 0...100 { try await plane.createTable("t\(number)", in: 2, shards: 1) }
      let first = try await web.ok("GET /console/\(view)").raw.text
      let target = try #require(first.firstMatch(of: /console\/([^"]*)">Further/)).1
        .replacing("&amp;", with: "&")
      try await plane.dropKeeping(.table(TableKey(database: dropped[0], relation: 16_484)))
      try await plane.dropKeeping(.database(dropped[1]))
      let page = try await web.ok("GET /console/\(target)").raw.text
      #expect(page.contains(last), "\(page)")
    }
  }
}
