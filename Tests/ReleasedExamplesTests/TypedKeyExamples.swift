import AionCluster
import Foundation
import Testing

struct Inode: RawRepresentable, KeyPart, Codable { let rawValue: Int }
struct File: Codable { var size: Int }

let files = Keyspace<File>("file/").keyed(by: Inode.self)
let links = Keyspace<Inode>("link/").keyed(by: Inode.self, String.self)

func size(of name: String, in directory: Inode, from store: some KeyReader) async throws -> Int? {
  guard let inode = try await store.get((directory, name), from: links) else { return nil }
  return try await store.get(inode, from: files)?.size
}

@Suite("The examples of typed keys and of reading", .timeLimit(.minutes(5)))
struct TypedKeyExamples {
  private let store = InMemoryControlPlane()
  private let root = Inode(rawValue: 1)

  private func addFile(_ name: String, number: Int, size: Int) async throws {
    try await store.put(File(size: size), at: Inode(rawValue: number), in: files)
    try await store.put(Inode(rawValue: number), at: (root, name), in: links)
  }

  @Test("A listing within a directory has its names, and no other directory's")
  func listing() async throws {
    var names: [String] = []
    try await store.put(Inode(rawValue: 8), at: (Inode(rawValue: 10), "other"), in: links)
    let root = Inode(rawValue: 1)
    try await store.put(Inode(rawValue: 7), at: (root, "R&D"), in: links)
    for try await (name, _) in store.list(links.within(root)) { names.append(name) }
    #expect(names == ["R&D"])
    let stored = try await store.keys(Keyspace<Inode>("link/"), limit: 1)
    #expect(stored == ["00000000000000000001,/R,26D"])
  }

  @Test("Each kind of part has the stored form that the article shows")
  func storedForms() {
    #expect(42.keyText == "00000000000000000042")
    #expect((-2).keyText == "-99999999999999999998")
    let date = Date(timeIntervalSince1970: 1_798_761_600.5)
    #expect(date.keyText == "00000000001798761600.500000000")
    #expect(Data([0x0A, 0xFF]).keyText == "0aff")
    #expect(Inode(rawValue: 42).keyText == 42.keyText)
  }

  @Test("A key in another spelling ends a listing")
  func otherSpelling() async throws {
    try await store.put(root, at: "00000000000000000001,/R&D", in: Keyspace<Inode>("link/"))
    let refusal = try await #require(throws: ClusterError.self) { try await store.keys(links) }
    #expect(Refusals.invalidValue ~= refusal)
  }

  @Test("One function reads from a store, a snapshot, an edit and a hold")
  func readers() async throws {
    try await addFile("notes", number: 7, size: 300)
    let (store, root) = (store, root)
    let present = try await size(of: "notes", in: root, from: store)
    let inOneState = try await size(of: "notes", in: root, from: store.snapshot().reader)
    let checked = try await store.atomically { try await size(of: "notes", in: root, from: $0) }
    let held = try await store.whileHolding("reader", in: holds, ttl: .seconds(3_600)) { hold in
      try await size(of: "notes", in: root, from: hold)
    }
    #expect([present, inOneState, checked, held] == [300, 300, 300, 300])
  }

  @Test("A get of many keys keeps their order, and has nil for a missing one")
  func manyKeys() async throws {
    try await addFile("a", number: 9, size: 90)
    try await store.put(Inode(rawValue: 8), at: (root, "b"), in: links)
    try await addFile("c", number: 7, size: 70)
    let entries = try await store.list(links.within(root), limit: 4_000)
    let sizes = try await store.get(entries.map(\.value), from: files).map { $0?.size }
    #expect(sizes == [90, nil, 70])
  }

  @Test("The deletion of a range leaves the key of its bound")
  func rangeDeletion() async throws {
    for (run, step) in [("run-6", 1), ("run-7", 99), ("run-7", 100), ("run-7", 101)] {
      try await store.put("", at: String(keyParts: run, step), in: Keyspace<String>("checkpoint/"))
    }
    let checkpoints = Keyspace<String>("checkpoint/").keyed(by: String.self, Int.self)
    try await store.deleteAll(from: checkpoints.within("run-7"), before: 100)
    #expect(try await store.keys(checkpoints).map(\.1) == [1, 100, 101])
  }

  @Test("An entry takes its key, its value and 128 bytes of the quota")
  func usage() async throws {
    var gauges: [String: Int] = [:]
    func gauge(_ name: String, _ value: Int) { gauges[name] = value }
    try await store.put(Plan(seats: 1), at: "free", in: plans)
    #expect(try await store.metadataUsage().room.bytes == 256 << 20)
    try await store.setMetadataRoom(.gibibytes(2))

    let usage = try await store.metadataUsage()
    gauge("store_used_bytes", usage.used.bytes)
    gauge("store_quota_bytes", usage.room.bytes)
    #expect(gauges["store_used_bytes"] == "plan/free".count + #"{"seats":1}"#.count + 128)
    #expect(gauges["store_quota_bytes"] == 2 << 30)
  }
}
