import AionCluster
import AionRPC
import AionServer
import ClusterRig
import ServerSupport
import TestSupport
import Testing

@Suite("Watchers at every door", .serialized, .timeLimit(.minutes(5)))
struct WatchingTests {
  private let prefix = Array("a/".utf8)

  private func put(_ key: String, _ value: String = "v", in id: DatabaseID = .cluster) -> Command {
    .putMetadata(Array(key.utf8), value: Array(value.utf8), in: id)
  }

  private func words(_ stream: MetadataChangeStream, count: Int) async throws -> [String] {
    try await stream.prefix(count).reduce(into: []) { lines, change in
      lines.append(change.edits.map { "\($0.key.escaped)=\($0.value?.escaped ?? "-")" }.joined())
    }
  }

  @Test("A client's watch takes thousands of filters, and names its limit")
  func manyFilters() async throws {
    try await withWebGroup { servers, _ in
      let plane = servers[0].client
      let filters = (0...65_536).map { ChangeFilter.metadata(prefix: Array("\($0)/".utf8)) }
      let first = try await plane.propose(put("other")).index
      let wanted = try await plane.propose(put("4999/a")).index
      let stream = plane.changes(from: first, matching: Array(filters.prefix(5_000)))
      #expect(try await stream.first { _ in true }?.index == wanted)
      let refusal = await #expect(throws: ClusterError.self) {
        try await plane.changes(from: first, matching: filters).first { _ in true }
      }
      #expect(refusal?.message.contains("at most 65536 filters") == true)
    }
  }

  @Test("Each door gives only the watcher's keys, through a drop and an undrop")
  func doors() async throws {
    try await withWebGroup { servers, _ in
      let plane = servers[0].client.within(.hour)
      let cache = try await CachedControlPlane.start(plane)
      defer { cache.close() }
      let id = try await plane.createDatabase(CreateDatabaseRequest(name: "shop", owner: "a")).id
      let batch = CommandBatch([put("a/1", in: id), put("b", in: id), put("a/2", "", in: id)])
      let first = try await plane.propose(batch).index
      try await plane.dropKeeping(.database(id))
      try await plane.undrop(.database(id))
      for source in [plane, cache, servers[0].member] as [any ChangeSource] {
        let stream = source.metadataChanges(prefix: prefix, in: id, from: first)
        #expect(try await words(stream, count: 3) == ["a/1=va/2=", "a/1=-a/2=-", "a/1=va/2="])
        let whole = source.changes(from: first, matching: .metadata(prefix: prefix, in: id))
        let counts = try await whole.prefix(3).reduce(into: []) {
          $0.append($1.batch.commands.count)
        }
        #expect(counts == [3, 1, 1])
      }
      let (web, query) = (try WebClient(servers[0]), "?from=\(first)&database=\(id)&prefix=a/")
      #expect(try await web.ok("GET /v1/changes" + query)["changes.2.commands.0.kind"] == "undrop")
      let text = try await web.ok("GET /v1/metadata-changes" + query).raw.text
      let edits = #"[{"key":"a/1","value":"v","text":"v"},{"key":"a/2","value":"","text":""}]"#
      #expect(text.contains(edits))
      #expect(text.contains(#""edits":[{"key":"a/1"},{"key":"a/2"}]"#))
      let line =
        "metadata watch a/ --database shop --from \(first) --limit 2 -s \(servers[0].address)"
      let arguments = line.split(separator: " ").map(String.init)
      #expect(try await Program.run("aionctl", arguments).output.hasSuffix("  delete  a/2\n"))
      #expect(try await Program.run("aionctl", arguments + ["--json"]).output.contains(edits))
    }
  }

  @Test("An index beyond the end of the log is of another log, and gives 410")
  func ahead() async throws {
    try await withWebGroup { servers, _ in
      let web = try WebClient(servers[0])
      let next = try await servers[0].member.propose(put("b")).index.next
      for path in ["changes", "metadata-changes"] {
        try await web.ok("GET /v1/\(path)?from=\(next)&wait=0")
        for wait in [0, 60] {
          let answer = try await web("GET /v1/\(path)?from=\(next.next)&wait=\(wait)")
          #expect(answer.status == 410)
          #expect(answer["detail"]?.contains("bootstrapped again") == true)
        }
      }
    }
  }

  @Test("A page's position continues its own log, and gives 410 in another")
  func position() async throws {
    try await withWebGroup { servers, _ in
      let web = try WebClient(servers[0])
      let first = try await servers[0].member.propose(put("a")).index
      for path in ["changes", "metadata-changes"] {
        let page = try await web.ok("GET /v1/\(path)?from=\(first)&wait=0")
        let position = try #require(page["position"])
        let index = try await servers[0].member.propose(put("b")).index
        let next = try await web.ok("GET /v1/\(path)?after=\(position)&wait=0")
        #expect(next["changes.0.index"] == "\(index)")
        let foreign = String(repeating: "1", count: 32) + position.drop { $0 != "-" }
        #expect(try await web("GET /v1/\(path)?after=\(foreign)&wait=0").status == 410)
        #expect(try await web("GET /v1/\(path)?after=7").status == 400)
        #expect(try await web("GET /v1/\(path)").status == 400)
      }
    }
  }

  @Test("Other writes wake no client's watch, and do not compact it")
  func quiet() async throws {
    try await withWebGroup {
      $0.storage.keptChanges = 4
    } _: { servers, _ in
      let (member, web) = (servers[0].member, try WebClient(servers[0]))
      let next = try await member.propose(put("b")).index.next
      async let own = words(servers[0].client.metadataChanges(prefix: prefix, from: next), count: 1)
      async let polled = web.ok("GET /v1/changes?from=\(next)&prefix=a/&wait=60")
      try await servers[0].untilMetric("aion_watchers 2")
      let before = member.feed.wakeUps
      for _ in 0..<50 { _ = try await member.propose(put("b")) }
      #expect(member.feed.wakeUps == before)
      let index = try await member.propose(put("a/1")).index
      #expect(try await own == ["a/1=v"])
      #expect(try await polled["changes.0.index"] == "\(index)")
      #expect(try await web("GET /v1/metadata-changes?from=\(next)").status == 410)
      try await servers[0].untilMetric("aion_watchers 0")
    }
  }

  @Test("A member refuses more watchers than its setting allows, until one leaves")
  func limit() async throws {
    try await withWebGroup {
      $0.watchers = 1
    } _: { servers, _ in
      let web = try WebClient(servers[0])
      let stream = servers[0].client.metadataChanges(prefix: prefix, from: 1)
      let first = Task { try await words(stream, count: 1) }
      try await servers[0].untilMetric("aion_watchers 1")
      let refusal = await #expect(throws: ClusterError.self) { try await words(stream, count: 1) }
      #expect(refusal?.message.contains("raise its setting 'watchers'") == true)
      #expect(try await web("GET /v1/metadata-changes?from=1").status == 429)
      first.cancel()
      try await servers[0].untilMetric("aion_watchers 0")
      try await web.ok("GET /v1/metadata-changes?from=1&wait=0")
    }
  }

  @Test("Long changes come in several pages, without a gap")
  func pages() async throws {
    try await withWebGroup { servers, _ in
      let long = put("a/1", String(repeating: "v", count: 700_000))
      var written: [String] = []
      for _ in 0..<5 { written.append("\(try await servers[0].member.propose(long).index)") }
      for path in ["changes", "metadata-changes"] {
        var (next, seen) = ("1", [String]())
        while seen.last != written.last {
          let page = try await WebClient(servers[0]).ok("GET /v1/\(path)?from=\(next)&prefix=a/")
          let indexes = (0..<5).compactMap { page["changes.\($0).index"] }
          try #require((1...3).contains(indexes.count))
          seen += indexes
          next = try #require(page["next"])
        }
        #expect(seen == written)
      }
      let stream = servers[0].client.metadataChanges(prefix: prefix, from: 1).prefix(5)
      #expect(try await stream.reduce(into: []) { $0.append("\($1.index)") } == written)
    }
  }

  @Test("A watch misses nothing, and repeats nothing, when its member and leader goes")
  func failover() async throws {
    try await withWebGroup(of: 3) { servers, _ in
      let plane = servers.client
      async let seen = words(plane.metadataChanges(prefix: prefix, from: 1), count: 40)
      try await servers[0].untilMetric("aion_watchers 1")
      for number in 0..<40 {
        if number == 20 { await servers[0].close() }
        _ = try await plane.propose(put("a/\(number)"))
      }
      #expect(try await seen == (0..<40).map { "a/\($0)=v" })
      await plane.close()
    }
  }

  @Test("A client that may not read passwords does not get another client's encoding")
  func passwords() async throws {
    try await withWebGroup {
      $0.policy = AccessPolicy(
        tokens: [AccessToken("boss", role: .admin), AccessToken(monitor: "look")],
        anonymousRole: nil, requiresReplicaCertificate: false)
    } _: { servers, _ in
      let role = ClusterRoleDescriptor(name: "anna", passwordHash: PasswordHash("secret"))
      let index = try await servers[0].member.propose(.upsertRole(role)).index
      for (token, shown) in [("boss", role), ("look", role.hidingPassword(at: index))] {
        var configuration = RemoteConfiguration(addresses: [servers[0].address], name: "m")
        configuration.token = token
        let page = try await withRemoteControlPlane(configuration) {
          try await $0.changePage(from: index)
        }
        #expect(page.changes.first?.batch.commands == [.upsertRole(shown)])
      }
    }
  }
}
