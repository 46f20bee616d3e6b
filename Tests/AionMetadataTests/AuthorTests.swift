import AionInspection
import AionServer
import Foundation
import ServerSupport
import Testing

@Suite("Every control plane records an author and a reason", .timeLimit(.minutes(10)))
final class AuthorTests: Sendable {
  private let members: LoopbackMembers
  private let numbers = Keyspace<Int>("n/")
  private let program =
    "\(ProcessInfo.processInfo.processName)[\(ProcessInfo.processInfo.processIdentifier)]"

  init() throws { members = try LoopbackMembers() }
  deinit { members.remove() }

  /// Writes five keys, and returns the names and reasons that the log has for them.
  private func origins(on plane: some CommandProposer & ChangeSource) async throws -> [String] {
    try await plane.put(0, at: "0", in: numbers)
    try await plane.writing(because: "outer") {
      try await plane.put(1, at: "1", in: numbers)
      try await plane.writing(as: "anna") {
        try await plane.atomically { try $0.put(2, at: "2", in: numbers) }
        try await plane.whileHolding("h", in: Keyspace("hold/"), ttl: .hour) { [numbers] _ in
          _ = try await plane.put(3, at: "3", in: numbers)
        }
      }
    }
    try await InMemoryControlPlane().writing(as: "another plane") {
      _ = try await plane.put(4, at: "4", in: numbers)
    }
    var origins: [String] = []
    for number in 0..<5 {
      let index = try #require(try await plane.metadata(Array("n/\(number)".utf8))).index
      let origin = try await plane.changePage(from: index).changes.first?.batch.origin
      origins.append("\(origin?.author?.name ?? ""):\(origin?.cause ?? "")")
    }
    return origins
  }

  private func expected(byDefault name: String) -> [String] {
    ["\(name):", "\(name):outer", "anna:outer", "anna:outer", "\(name):"]
  }

  @Test("In memory, only a scope gives one")
  func inMemory() async throws {
    #expect(try await origins(on: InMemoryControlPlane()) == expected(byDefault: ""))
  }

  @Test("Embedded, the default is the program with its process id")
  func embedded() async throws {
    let found = try await withDurableControlPlane(at: members.folder + "/data") {
      try await origins(on: $0)
    }
    #expect(found == expected(byDefault: program))
  }

  @Test("A thread that blocks has the same scope")
  func blocking() async throws {
    let path = members.folder + "/data"
    try await withDurableControlPlane(at: path) { plane in
      @Sendable func write() {
        let batch = CommandBatch(.putMetadata(Array("n/a".utf8), value: [0x31]))
        _ = try? plane.writing(because: "why") { try plane.proposeAndWait(batch) }
      }
      await withCheckedContinuation { (done: CheckedContinuation<Void, Never>) in
        Thread.detachNewThread {
          write()
          done.resume()
        }
      }
    }
    let change = try DirectoryReader(at: path).changes(in: numbers).first
    #expect(change?.author?.name == program)
    #expect(change?.reason == "why")
  }

  @Test("So it is on a member in the program's own process")
  func member() async throws {
    try await members.withServer { server in
      let found = try await origins(on: server.member)
      #expect(found == expected(byDefault: program))
    }
  }

  @Test("A server records a client's name beside its credential, and not in its place")
  func client() async throws {
    try await members.withServer { server in
      let plane = RemoteControlPlane(RemoteConfiguration(addresses: [server.address], name: "app"))
      let found = try await origins(on: plane)
      #expect(found == expected(byDefault: ""))
      var batch = CommandBatch(.putMetadata([0x61], value: []))
      batch.origin = ChangeOrigin(
        author: .init(role: "root", credential: "ops", address: "10.0.0.7", name: "x\", y\n"))
      let index = try await plane.propose(batch).index
      let author = try await plane.changePage(from: index).changes.first?.batch.origin?.author
      #expect(author?.role == "admin")
      #expect(author?.credential != "ops")
      #expect(author?.description.hasSuffix(#"from 127.0.0.1, as "x\", y\\n""#) == true)
      batch.origin = ChangeOrigin(author: .init(name: String(repeating: "x", count: 257)))
      let refusal = await #expect(throws: ClusterError.self) { try await plane.propose(batch) }
      #expect(refusal?.sqlState == "54000")
      await plane.close()
    }
  }

  @Test("A name that is too long refuses the write")
  func longName() async throws {
    let plane = InMemoryControlPlane()
    let refusal = await #expect(throws: ClusterError.self) {
      try await plane.writing(as: String(repeating: "x", count: 257)) {
        try await plane.put(1, at: "a", in: numbers)
      }
    }
    #expect(refusal?.sqlState == "54000")
  }
}
