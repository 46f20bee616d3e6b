import AionModel
import AionPlacement
import AionPlane
import AionRPC
import AionServer
import ClusterRig
import ServerSupport
import Testing

@Suite("The console", .timeLimit(.minutes(10)))
struct ConsoleTests {
  private let name = "<b x=\"'>&\u{202E}"

  private func fill(_ plane: RemoteControlPlane) async throws {
    let plane = plane.because(name)
    let database = try await plane.createDatabase(CreateDatabaseRequest(name: name, owner: name))
    for node in ["n1", "n2", name] {
      try await plane.upsertNode(NodeDescriptor(id: NodeID(node), rpcEndpoint: name))
      try await plane.setAttributes(of: NodeID(node), to: [.init(key: "zone", value: "<u>")])
    }
    try await plane.createTable(name, in: database.id, shards: 2)
    for key in [name + "/" + name, name + "/\\ +%"] {
      try await plane.putMetadata(Array(key.utf8), value: Array(name.utf8), in: database.id)
      try await plane.putMetadata(Array(key.utf8) + [0xFF], value: Array(name.utf8) + [0xFF])
    }
  }

  @Test("A member that has never answered this leader has no lag")
  func unknownLag() async throws {
    try await withWebGroup(of: 3) { servers, _ in
      try await servers[0].fillShop()
      await servers[2].close()
      try await servers[0].aionctl("members transfer \(servers[1].member.identity.nodeName)")
      let row = try await keepLooking(for: "the new leader's view") {
        try await WebClient(servers[1]).ok("GET /console").raw.text
          .replacing(/<[^>]*>/, with: " ").firstMatch(of: /no answer +(\S+)/)
      }
      #expect(row.1 == "–")
    }
  }

  @Test("Problems names a full store, and Changes shows one step of an index's build")
  func keys() async throws {
    try await withWebGroup { servers, _ in
      let web = try WebClient(servers[0])
      for number in 1...3 { try await web.ok("PUT /v1/metadata/u/\(number)", "{'text':'{}'}") }
      let index = try IndexDefinition(prefix: Array("u/".utf8), by: "mail:optional")
      for _ in 1...3 { _ = try await servers[0].client.propose(.buildIndex(index)) }
      let changes = try await web.ok("GET /console/changes").raw.text
      #expect(changes.ranges(of: "mail").count == 1)
      #expect(try await web.ok("GET /console/problems").raw.text.contains("None."))
      _ = try await servers[0].client.propose(
        .setMetadataRoom(servers[0].member.snapshot().metadataLength))
      try await keepLooking(for: "the finding") {
        try await !web.ok("GET /console/problems").raw.text.contains("None.")
      }
    }
  }

  @Test("Every link leads to a view, in which names stay text")
  func links() async throws {
    try await withWebGroup(of: 3) { servers, _ in
      try await fill(servers[0].client)
      try await servers[0].client.markNode(NodeID(name), draining: true)
      let web = try WebClient(servers[1])
      var (open, seen) = (["/console"], Set(["/console"]))
      while let target = open.popLast() {
        // On a busy machine the leader can miss its three seconds.
        let page = try await keepLooking(for: "the leader's view") { () -> WebClient.Answer? in
          let answer = try await web.ok("GET \(target)")
          return answer.raw.text.contains("No leader answers") ? nil : answer
        }.raw
        guard page.headers["content-type"]?.hasPrefix("text/html") == true else { continue }
        #expect(page.headers["content-security-policy"]?.hasPrefix("default-src 'none'") == true)
        #expect(
          !page.text.contains(/<b x|<u>/) && !page.text.unicodeScalars.contains("\u{202E}"),
          "\(target)"
        )
        #expect(
          page.text.contains("from member \(servers[0].member.identity.nodeName)"), "\(target)")
        for link in page.text.matches(of: /(?:href|src)="([^"#]+)"/).map({
          $0.1.replacing("&amp;", with: "&")
        }) {
          // Relative, so that it also works under a proxy's prefix.
          try #require(link.hasPrefix(target == "/console" ? "console" : "../console"))
          let path = "/" + link.trimmingPrefix("../")
          if seen.insert(String(path)).inserted { open.append(String(path)) }
        }
      }
      let views = Set(seen.map { $0.prefix { $0 != "?" } })
      #expect(views.count == 17, "\(views.sorted())")
      #expect(
        try await web("GET /console/node?name=%3Cb+x").description.contains(
          /^404.*&#60;b x/.dotMatchesNewlines()))
    }
  }

  @Test("The overview says what is wrong, the cause first, and what to type")
  func overview() async throws {
    try await withWebGroup {
      $0.zone = "north"
    } _: { servers, _ in
      let (web, plane) = (try WebClient(servers[0]), servers[0].client)
      try await fill(plane)
      #expect(try await web.ok("GET /console").raw.text.contains("All is well"))
      for node in ["n1", "n2"] as [NodeID] { try await plane.markNode(node, live: false) }
      let page = try await web.ok("GET /console").raw.text
      #expect(
        page.contains(
          /needs you now<small>Node n1 is marked down.*--node n1.*a live majority: 2<.*--problems/),
        "\(page)")
      #expect(page.contains(/(?s)Last backup.*none.*>north</))
      #expect(
        try await web.ok("GET /console/changes?node=n2&text=down").raw.text.matches(of: /<time/)
          .count == 1)
    }
  }

  @Test("Without a leader a member shows what it knows, and answers local reads")
  func leaderless() async throws {
    try await withWebGroup(of: 3) { servers, _ in
      try await fill(servers[0].client)
      try await servers[2].untilReady()
      for server in [servers[1], servers[0]] { await server.close() }
      let web = try WebClient(servers[2])
      // The leader has handed over to it, and it has yet to miss its majority.
      try await keepLooking(for: "the notice") {
        try await web.ok("GET /console/nodes").raw.text.contains(/No leader answers.*n2/)
      }
      #expect(try await web.ok("GET /v1/nodes/n1?consistency=local")["node"] == "n1")
    }
  }
}
