import AionCluster
import AionServer
import Foundation
import ServerSupport
import Testing

@Suite("A member that has worked around corruption", .timeLimit(.minutes(5)))
struct CorruptFilesTests {
  @Test("Its status warns until a compaction has deleted the corrupt file")
  func warning() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let address = try members.addresses()[0]
    let first = try await members.start("a", at: address, .alone)
    for number in 1...20 { try await first.client.put(number, at: "n", in: Keyspace<Int>("n/")) }
    await first.close()
    let folder = URL(filePath: members.folder + "/a/log")
    let names = try FileManager.default.contentsOfDirectory(atPath: folder.path)
    let name = try #require(names.filter { $0.hasSuffix(".log") }.min())
    var bytes = try Data(contentsOf: folder.appending(path: name))
    bytes[try #require(bytes.lastIndex { $0 != 0 }) / 2] ^= 4
    try bytes.write(to: folder.appending(path: name))

    let server = try await members.start("a", at: address, .alone)
    try await server.untilReady()
    func warns() async throws -> Bool {
      try await server.client.status(at: address).accessWarnings.contains { $0.contains(name) }
    }
    #expect(try await warns())
    try await server.member.compact()
    #expect(try await !warns())
    await server.close()
  }
}
