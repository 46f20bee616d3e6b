import AionCluster
import Testing

@Suite("The article on backups, corruption and crash tests", .timeLimit(.minutes(5)))
struct ProtectionTests {
  @Test("Its examples work on one directory")
  func examples() async throws {
    let folder = try Folder()
    defer { folder.remove() }
    _ = try await embed(directory: folder["data"])
    let plane = try await openCarefully(directory: folder["data"])
    let version = plane.snapshot().catalogVersion
    let shop = try await plane.createDatabase(CreateDatabaseRequest(name: "shop", owner: "anna"))
    try await backUp(plane, to: folder["backup"], newDirectory: folder["new"])
    for _ in 0..<2 { _ = try? await plane.propose(.dropDatabase(shop.id)) }
    try await bringBack(on: plane, file: folder["backup"])
    let (past, refused) = try inspect(directory: folder["data"], version: version)
    await plane.close()
    try await watch(plane) { _ in }
    #expect(plane.snapshot().database(named: "shop")?.id == shop.id)
    #expect(past.database(named: "shop") == nil)
    #expect(refused.count == 1)
  }

  @Test("A tenant has its role and its plan, or neither")
  func tenant() async throws {
    let plans = Keyspace<String>("plan/")
    try await CrashTest().run { plane in
      try await plane.atomically { edit in
        try edit.apply(.upsertRole(ClusterRoleDescriptor(name: "acme")))
        try edit.put("gold", at: "acme", in: plans)
      }
    } check: { plane, _ in
      let hasPlan = try await plane.get("acme", from: plans) != nil
      try #require(hasPlan == (plane.snapshot().role(named: "acme") != nil))
    }
  }
}
