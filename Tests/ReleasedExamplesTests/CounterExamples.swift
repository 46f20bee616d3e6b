import AionCluster
import Testing

let usedBytes = Keyspace<Int>("used/").keyed(by: Inode.self)

func grow(_ inode: Inode, in directory: Inode, by bytes: Int, edit: AtomicEdit) async throws {
  var file = try await edit.get(inode, from: files) ?? File(size: 0)
  file.size += bytes
  try edit.put(file, at: inode, in: files)
  try edit.add(bytes, to: directory, in: usedBytes, atLeast: 0, atMost: 1_000_000)
}

let requests = Keyspace<Int>("requests/")

func admit(_ client: String, on store: some CommandProposer) async throws -> Bool {
  do {
    try await store.add(1, to: client, in: requests, atMost: 100, ttl: .seconds(60))
    return true
  } catch {
    guard case Refusals.boundPassed = error else { throw error }
    return false
  }
}

let inodeNumbers = NumberSequence("inode", startingAt: 2)

func createFile(_ name: String, in directory: Inode, edit: AtomicEdit) async throws -> Inode {
  if let existing = try await edit.get((directory, name), from: links) { return existing }
  let inode = Inode(rawValue: try await edit.next(inodeNumbers))
  try edit.put(File(size: 0), at: inode, in: files)
  try edit.put(inode, at: (directory, name), in: links)
  return inode
}

@Suite("The examples of counters and sequences", .timeLimit(.minutes(5)))
struct CounterExamples {
  private let store = InMemoryControlPlane()
  private let root = Inode(rawValue: 1)

  @Test("The first addition and the first id are 1, and the code expires")
  func overview() async throws {
    let views = Keyspace<Int>("views/")
    let codes = Keyspace<String>("code/")

    let count = try await store.add(1, to: "home", in: views)  // an atomic counter
    let id = try await store.next(NumberSequence("order"))  // a unique id
    try await store.put("493817", at: "anna", in: codes, ttl: .seconds(300))  // a key that expires
    #expect(count == 1)
    #expect(id == 1)
    await store.advanceTime(by: .seconds(300))
    #expect(try await store.get("anna", from: codes) == nil)
  }

  @Test("A file does not grow if its directory would pass the quota")
  func quota() async throws {
    let inode = Inode(rawValue: 7)
    try await store.atomically { try await grow(inode, in: root, by: 1_000_000, edit: $0) }
    let refusal = try await #require(throws: ClusterError.self) {
      try await store.atomically { try await grow(inode, in: root, by: 1, edit: $0) }
    }
    #expect(Refusals.boundPassed ~= refusal)
    #expect(try await store.get(inode, from: files)?.size == 1_000_000)
    try await store.atomically { try await grow(inode, in: root, by: -400_000, edit: $0) }
    #expect(try await store.get(root, from: usedBytes) == 600_000)
  }

  @Test("A client gets 100 requests a minute")
  func rateLimit() async throws {
    let store = InMemoryControlPlane()
    for _ in 1...100 { #expect(try await admit("anna", on: store)) }
    #expect(try await admit("anna", on: store) == false)
    await store.advanceTime(by: .seconds(60))
    #expect(try await admit("anna", on: store))
  }

  @Test("New files get the first numbers of their sequence, and an existing file keeps its own")
  func numbers() async throws {
    var numbers: [Int] = []
    for name in ["a", "b", "a"] {
      let inode = try await store.atomically { try await createFile(name, in: root, edit: $0) }
      numbers.append(inode.rawValue)
    }
    #expect(numbers == [2, 3, 2])
  }

  @Test("A file that is created after a crash gets no number of an earlier one")
  func numbersAfterCrash() async throws {
    try await CrashTest().run { store in
      _ = try await store.atomically { try await createFile("a", in: root, edit: $0) }
    } check: { store, _ in
      let earlier = try await store.get((root, "a"), from: links)
      let new = try await store.atomically { try await createFile("b", in: root, edit: $0) }
      try #require(new.rawValue != earlier?.rawValue)
    }
  }
}
