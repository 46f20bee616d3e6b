import AionModel
import AionPlane
import AionRPC
import Foundation
import TestSupport
import Testing

@Suite("Backups that are none", .timeLimit(.minutes(5)))
final class AionCtlBackupTests {
  private let shared = SharedPlane()
  private let file = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())")

  deinit { try? FileManager.default.removeItem(at: file) }

  private func write() {
    shared.apply(CommandBatch(.upsertNode(NodeDescriptor(id: "n", rpcEndpoint: "h:1"))))
  }

  /// Saves from a member that knows no leader.
  private func save(_ options: String...) async throws -> Program {
    let endpoint = try await shared.serve(2)
    shared.lead(nil)
    let saved = try await Program.saveWithoutLeader(
      [file.path, "-s", "\(endpoint.address)"] + options)
    await endpoint.close()
    return saved
  }

  private func verify(_ options: String...) async throws -> Program {
    try await Program.aionctl(["snapshot", "verify", file.path] + options)
  }

  @Test("An aionctl of the previous release saves a state whose records it knows")
  func earlier() async throws {
    shared.apply(CommandBatch(.raiseFeatureLevel(to: .newest)))
    write()
    let endpoint = try await shared.serve(1, clientLevel: .oldestCaller)
    let words = ["snapshot", "save", file.path, "-s", "\(endpoint.address)", "--timeout", "120"]
    #expect(try await Program.aionctl(words).exitCode == 0)
    #expect(try await verify().exitCode == 0)
    await endpoint.close()
  }

  @Test("A blank or removed member gives no backup", arguments: ["blank", "by its log", "as told"])
  func refused(member: String) async throws {
    if member != "blank" { write() }
    shared.claim(2) { status in
      let peer = PeerIdentity(replica: member == "by its log" ? 1 : 2, name: "a", address: "a:1")
      status.members = [ServiceStatus.Member(peer: peer, votes: true)]
      if member == "as told" { status.problem = "it was removed from its group; stop it" }
    }
    let saved = try await save()
    #expect(saved.exitCode == 1 && saved.errors.contains("ask another member"), "\(saved)")
    #expect(!FileManager.default.fileExists(atPath: file.path))
  }

  @Test("A state that no leader has confirmed is marked, and refused on request")
  func unconfirmed() async throws {
    write()
    #expect(try await save("--confirmed").exitCode == 1)
    #expect(!FileManager.default.fileExists(atPath: file.path))
    #expect(try await save().exitCode == 3)
    let verified = try await verify()
    #expect(verified.exitCode == 0 && verified.errors.contains("no leader has"), "\(verified)")
    #expect(verified.output.contains("DIGEST\n"), "\(verified)")
    #expect(try await verify("--json").output.contains(#""unconfirmed":true"#))
    #expect(try await verify("--confirmed").exitCode == 1)
  }

  @Test("A state that no leader has confirmed replaces no file")
  func keepsFile() async throws {
    write()
    let good = Data("the last good backup".utf8)
    try good.write(to: file)
    let refused = try await save()
    #expect(refused.exitCode == 1)
    #expect(refused.errors.contains("name a new file"))
    #expect(try Data(contentsOf: file) == good)
  }

  @Test("A blank backup is not verified, nor one from the future unless this clock is trusted")
  func verifying() async throws {
    try Data(CatalogBackup(shared.snapshot, savedAt: nil, cluster: 7).encoded()).write(to: file)
    #expect(try await verify().exitCode == 1)
    write()
    let future = WallTime(nanosecondsSince1970: .max)
    try Data(CatalogBackup(shared.snapshot, savedAt: future, cluster: 7).encoded()).write(to: file)
    let refused = try await verify()
    #expect(refused.exitCode == 1 && refused.errors.contains("--trust-clock"), "\(refused)")
    #expect(try await verify("--trust-clock").exitCode == 0)
  }
}
