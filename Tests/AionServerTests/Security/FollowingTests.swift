import AionModel
import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("A member follows its TLS files", .timeLimit(.minutes(5)))
struct FollowingTests {
  @Test("A mismatched pair is a warning, a renewed one is shown, and a revocation takes effect")
  func follows() async throws {
    let often = ["AIOND_TLS_RELOAD_INTERVAL": "100ms"]
    try await Checklist.run(members: 1, overriding: often, usesTLS: true) { rig in
      try rig.startAll()
      _ = try await rig.leader()
      let certificates = "\(rig.folder)/certs"
      func certs(_ words: String) async throws {
        let arguments = ["certs"] + words.split(separator: " ").map(String.init)
        try #require(try await Ended("aionctl", arguments + ["-d", certificates]).status == 0)
      }
      func expiry() async throws -> Int {
        try await rig.count("aion_tls_certificate_expiry_seconds")
      }
      let (own, before) = (URL(filePath: "\(certificates)/replica-n1.pem"), try await expiry())
      let good = try Data(contentsOf: own)
      try Data(contentsOf: URL(filePath: "\(certificates)/ca.pem")).write(to: own)
      try await rig.wait("a warning") { $0[1]?.reloadFailure != nil }
      #expect(try await rig.aionctl("status").contains("the previous files are in use"))
      await rig.checkServes(after: "a wrong certificate")
      try good.write(to: own)
      try await certs("renew replica-n1 --days 700")
      try await keepLooking(for: "the renewal") { try await expiry() > before + 300 * 86_400 }
      try await rig.wait("the end of the warning") { $0[1]?.reloadFailure == nil }

      try await certs("client anna --role reader")
      let anna = TLSFiles(
        certificate: URL(filePath: "\(certificates)/client-anna.pem"),
        key: URL(filePath: "\(certificates)/client-anna.key"),
        authority: URL(filePath: "\(certificates)/ca.pem"))
      let connection = try await rig.connect(as: "anna", security: .tls(anna))
      try await certs("revoke client-anna")
      try await keepLooking(for: "the end of a revoked connection") { !connection.isOpen }
    }
  }
}
