import AionCluster
import Foundation
import ServerSupport
import Synchronization
import Testing

struct Plan: Codable { var seats: Int }

struct Tenant: Codable {
  var plan: String
  var seats = 0
  var users: TableKey
}

enum RegistryError: Error { case unknownPlan, unknownTenant, full }

let plans = Keyspace<Plan>("plan/")
let tenants = Keyspace<Tenant>("tenant/")

struct Registry {
  let plane: any CommandProposer

  func create(_ name: String, plan: String) async throws {
    try await plane.atomically { edit in
      guard try await edit.get(plan, from: plans) != nil else { throw RegistryError.unknownPlan }
      let database = try await edit.createDatabase(CreateDatabaseRequest(name: name, owner: name))
      let users = try await edit.createTable(.init(name: "users", database: database.id))
      try edit.put(Tenant(plan: plan, users: users), at: name, in: tenants)
    }
  }

  func addSeat(to name: String) async throws {
    try await plane.atomically { edit in try await changeSeats(of: name, by: 1, in: edit) }
  }

  func moveSeat(from old: String, to new: String) async throws {
    try await plane.atomically { edit in
      try await changeSeats(of: old, by: -1, in: edit)
      try await changeSeats(of: new, by: 1, in: edit)
    }
  }

  func changeSeats(of name: String, by count: Int, in edit: AtomicEdit) async throws {
    guard var tenant = try await edit.get(name, from: tenants),
      let plan = try await edit.get(tenant.plan, from: plans)
    else { throw RegistryError.unknownTenant }
    tenant.seats += count
    guard (0...plan.seats).contains(tenant.seats) else { throw RegistryError.full }
    try edit.put(tenant, at: name, in: tenants)
  }

  func watch(_ show: ([Keyspace<Tenant>.Entry]) -> Void) async throws {
    for try await all in plane.observeNewest(tenants) { show(all) }
  }
}

let owners = Keyspace<UUID>("owner/")
let progress = Keyspace<Int>("progress/")
struct Replaced: Error {}

func takeOver(_ job: String, on store: some CommandProposer) async throws -> UUID {
  let token = UUID()
  try await store.put(token, at: job, in: owners)
  return token
}

func save(_ row: Int, of job: String, as token: UUID, on store: some CommandProposer) async throws {
  try await store.atomically { edit in
    guard try await edit.get(job, from: owners) == token else { throw Replaced() }
    try edit.put(row, at: job, in: progress)
  }
}

func claim(_ job: String, as token: UUID, on store: any CommandProposer) async throws -> LogIndex? {
  try await store.atomicallyWithIndex { edit in
    guard try await edit.get(job, from: owners) == nil else { return }
    try edit.put(token, at: job, in: owners)
  }.index
}

let holds = Keyspace<HoldOwner>("hold/")

let commits = Keyspace<[String]>("commit/")

struct Publisher {
  let remove: @Sendable ([String]) -> Void

  func publish(_ files: [String], as id: String, on store: any CommandProposer) async throws {
    do {
      try await store.atomically { try $0.put(files, at: id, in: commits) }
    } catch {
      // In a new task, because this one may be cancelled. If the read fails, the files stay.
      let stored = try await Task { try await store.get(id, from: commits) }.value
      guard stored == nil else { return }
      remove(files)
      throw error
    }
  }
}

enum Fate: Codable { case committed, abandoned }
let fates = Keyspace<Fate>("fate/")

/// The writer passes `committed`, and a cleanup `abandoned`. The first commit wins.
func decide(_ id: String, as wanted: Fate, in edit: AtomicEdit) async throws -> Fate {
  if let decided = try await edit.get(id, from: fates) { return decided }
  try edit.put(wanted, at: id, in: fates)
  return wanted
}

func keepCustomers(on plane: any CommandProposer, show: ([String]) -> Void) async throws {
  struct Customer: Codable { var database: DatabaseID }
  let customers = Keyspace<Customer>("customer/")

  try await plane.atomically { edit in
    guard try await edit.get("acme", from: customers) == nil else { return }
    let database = try await edit.createDatabase(CreateDatabaseRequest(name: "acme", owner: "anna"))
    try edit.put(Customer(database: database.id), at: "acme", in: customers)
  }
  for try await all in plane.observeNewest(customers) { show(all.map(\.key)) }
}

@Suite("The examples of your own metadata", .timeLimit(.minutes(5)))
struct MetadataExamples {
  @Test("A tenant has its table, or neither exists")
  func registry() async throws {
    try await CrashTest().run { plane in
      try await plane.upsertNode(NodeDescriptor(id: "a", rpcEndpoint: "a:7400"))
      try await plane.put(Plan(seats: 5), at: "gold", in: plans)
      try await Registry(plane: plane).create("acme", plan: "gold")
    } check: { plane, _ in
      let state = plane.snapshot()
      try #require(state.get("acme", from: tenants)?.users == state.tables().first?.key)
    }
  }

  @Test("A tenant gets only the seats of its plan")
  func seats() async throws {
    let plane = InMemoryControlPlane()
    var offers: [String: Int] = [:]
    try await plane.put(Plan(seats: 1), at: "free", in: plans)
    let free = try await plane.get("free", from: plans)
    for try await (name, plan) in plane.list(plans) { offers[name] = plan.seats }
    try await plane.delete("trial", from: plans)
    #expect(offers == ["free": free?.seats])
    try await plane.upsertNode(NodeDescriptor(id: "a", rpcEndpoint: "a:7400"))
    let registry = Registry(plane: plane)
    try await registry.create("acme", plan: "free")
    try await registry.addSeat(to: "acme")
    await #expect(throws: RegistryError.full) { try await registry.addSeat(to: "acme") }
    var shown: [Int] = []
    func show(_ all: [Keyspace<Tenant>.Entry]) {
      shown = all.map(\.value.seats)
      plane.endWatches()
    }
    try await registry.create("zeta", plan: "free")
    try await registry.moveSeat(from: "acme", to: "zeta")
    try await registry.watch(show)
    #expect(shown == [0, 1])
  }

  @Test("A part of a keyspace is listed and counted")
  func ranges() async throws {
    let store = InMemoryControlPlane()
    for name in ["free", "gold", "trial"] {
      try await store.put(Plan(seats: 1), at: name, in: plans)
    }
    let page = try await store.list(plans, after: "free", limit: 100)
    let lastTwenty = try await store.list(plans, reversed: true, limit: 20)
    let names = try await store.keys(plans, before: "m")
    let total = try await store.count(plans)
    #expect(page.map(\.key) == ["gold", "trial"])
    #expect(lastTwenty.first?.key == "trial")
    #expect(names == ["free", "gold"])
    #expect(total == 3)
    try await store.put("no plan", at: "other", in: Keyspace("plan/"))
    let readable = plans.skippingInvalid { key, error in print("plan \(key) is skipped: \(error)") }
    #expect(try await store.list(readable, limit: 9).count == 3)
    let slimPlans = plans.dropping("fax", "prices.*.discount")
    try await store.putMetadata(Array("plan/old".utf8), value: Array(#"{"fax":1,"seats":2}"#.utf8))
    try await store.atomically { edit in
      #expect(try await edit.get("old", from: slimPlans)?.seats == 2)
      try edit.put(Plan(seats: 3), at: "old", in: slimPlans)
    }
  }

  @Test("A listed key gives its parts back")
  func parts() async throws {
    let store = InMemoryControlPlane()
    var found: [(String, Int)] = []
    let versions = Keyspace<Int>("version/")
    try await store.put(7, at: 42, in: versions.within("sales/eu", "orders"))
    for key in try await store.keys(versions.within("sales/eu")) {
      if let (table, number) = key.keyParts(String.self, Int.self) { found.append((table, number)) }
    }
    #expect(found.map { "\($0) \($1)" } == ["orders 42"])
    #expect(try await store.keys(versions) == ["sales/eu,/orders,/00000000000000000042"])
    #expect(try await store.count(versions.within("sales")) == 0)
  }

  @Test("The first transaction with the catalog can run twice")
  func customers() async throws {
    let plane = InMemoryControlPlane()
    plane.endWatches()
    var shown: [[String]] = []
    for _ in 0..<2 { try await keepCustomers(on: plane) { shown.append($0) } }
    #expect(shown == [["acme"], ["acme"]])
  }

  @Test("A publisher removes its files exactly if its commit has not applied")
  func publishing() async throws {
    let isRemoved = Mutex(false)
    try await CrashTest(faults: .all).run { store in
      isRemoved.withLock { $0 = false }
      let publisher = Publisher { _ in isRemoved.withLock { $0 = true } }
      try await publisher.publish(["file"], as: "1", on: store)
    } check: { store, point in
      let isStored = try await store.get("1", from: commits) != nil
      try #require(!isStored || !isRemoved.withLock { $0 })
      try #require(isStored || !point.hasProgramReturned)
    }
  }

  @Test("A write and its cleanup agree on which came first", arguments: [false, true])
  func deciding(isCleanupFirst: Bool) async throws {
    let store = InMemoryControlPlane()
    let order: [Fate] = isCleanupFirst ? [.abandoned, .committed] : [.committed, .abandoned]
    for wanted in order {
      #expect(try await store.atomically { try await decide("1", as: wanted, in: $0) } == order[0])
    }
  }

  @Test("Only the first claim of a job gets a fence")
  func claiming() async throws {
    let store = InMemoryControlPlane()
    #expect(try await claim("backfill", as: UUID(), on: store) == store.snapshot().applied)
    #expect(try await claim("backfill", as: UUID(), on: store) == nil)
  }

  @Test("A former owner of a job cannot save")
  func fencing() async throws {
    let store = InMemoryControlPlane()
    let old = try await takeOver("backfill", on: store)
    try await save(2, of: "backfill", as: takeOver("backfill", on: store), on: store)
    await #expect(throws: Replaced.self) { try await save(1, of: "backfill", as: old, on: store) }
    #expect(try await store.get("backfill", from: progress) == 2)
  }
}
