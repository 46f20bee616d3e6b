import AionCatalog
import AionModel
import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("The shipped nodes in a secured group", .linux, .needs("python3"), .timeLimit(.minutes(5)))
struct SecuredNodeTests {
  @Test("Each joins over TLS", arguments: ["Swift", "Python"], ["certificate", "token"])
  func joins(language: String, credential: String) async throws {
    let folder = try LoopbackMembers()
    defer { folder.remove() }
    let certificates = try DevelopmentCertificates(in: "\(folder.folder)/certificates")
    let files = try certificates.node("n1", "--role", "node")
    let identity = try #require(files.identity)
    try Data("\u{FEFF}boss\r\n".utf8).write(to: URL(filePath: "\(folder.folder)/token"))
    let proof =
      credential == "token"
      ? ["--token-file", "\(folder.folder)/token"]
      : ["--certificate", identity.certificate, "--key", identity.key]
    try await withWebGroup {
      $0.security = .tls(try certificates.replica("a"))
      $0.policy = AccessPolicy(
        tokens: [AccessToken("boss", role: .admin)], anonymousRole: nil,
        requiresReplicaCertificate: true)
    } _: { servers, members in
      let api = try #require(servers[0].apiAddress)
      let start =
        language == "Swift"
        ? ["sharded-store", "node", "--server", "\(servers[0].address)"]
        : ["python3", Checkout.file("Docs/Examples/node.py").path, "--api", "\(api)"]
      let directory = try members.hostConfiguration("n1").directory
      let options = ["--name", "n1", "--directory", directory, "--authority", files.authority]
      let input = Pipe()
      let node = try StartedProgram(start[0], start.dropFirst() + options + proof) {
        $0.standardInput = input
      }
      try await keepLooking(for: "the node") { servers[0].member.snapshot().isLive("n1") }
      node.signal(SIGKILL)
    }
  }
}
