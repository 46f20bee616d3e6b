import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite(
  "Certificates and tokens change without a restart", .processGroup, .serialized,
  .timeLimit(.minutes(5)))
struct RenewingTests {
  /// A group of three whose files the test may change.
  private static func run(
    _ body: (ClusterRig, DevelopmentCertificates) async throws -> Void
  ) async throws {
    let folder = FileManager.default.temporaryDirectory
      .appendingPathComponent("aion-rig-\(UUID().uuidString)").path
    let certificates = try DevelopmentCertificates(in: "\(folder)/certs")
    let files = ["revoked.txt", "tokens.txt"].map { "\(folder)/certs/\($0)" }
    for file in files { try "".write(toFile: file, atomically: true, encoding: .utf8) }
    let rig = try ClusterRig(
      program: #require(ProgramPath.find("aiond")), folder: folder, founders: 3,
      heartbeat: .milliseconds(50), options: ["--tls-revoked", files[0], "--tokens", files[1]],
      certificates: certificates, timeout: .hour)
    defer { rig.close() }
    try rig.startAll()
    _ = try await rig.leader()
    try await body(rig, certificates)
  }

  /// Sends SIGHUP to all, and waits until their logs say this once more.
  private static func hangUp(_ rig: ClusterRig, until words: String) async throws {
    func count(_ number: Int) throws -> Int {
      try rig.log(of: number).components(separatedBy: words).count
    }
    for number in rig.numbers {
      let before = try count(number)
      try rig.hangUp(number)
      try await keepLooking(for: "n\(number) to say '\(words)'") { try count(number) > before }
    }
  }

  @Test("SIGHUP: who is revoked is cut off everywhere, the others and the group go on")
  func revoked() async throws {
    try await Self.run { rig, certificates in
      let anna = try certificates.client("anna", .reader)
      let bert = try certificates.client("bert", .reader)
      let first = try await rig.connect(as: "anna", security: .tls(anna))
      let second = try await rig.connect(as: "bert", security: .tls(bert))
      try certificates.revoke("client-anna")
      try await Self.hangUp(rig, until: "reloaded certificates")
      try await keepLooking(for: "the end of a revoked connection") { !first.isOpen }
      #expect(second.isOpen)
      for number in rig.numbers {
        let end = await rig.refusal(of: .tls(anna), at: number)
        #expect(end.contains("client reader") && end.contains("was revoked"), "\(end)")
      }
      await rig.checkServes(after: "a revocation")

      let files = ["tokens.txt": "admin same\nreader same\n", "revoked.txt": ""]
      for (name, text) in files {
        try text.write(toFile: "\(certificates.folder)/\(name)", atomically: true, encoding: .utf8)
      }
      try await Self.hangUp(rig, until: "are accepted again count=1")
      #expect(try rig.log(of: 1).contains("lines 1 and 2 of the tokens have the same token"))
    }
  }

  @Test("SIGHUP: a renewed certificate is shown, a new token let in; a list that is damaged is not")
  func renewed() async throws {
    try await Self.run { rig, certificates in
      let own = try certificates.client("anna", .reader)
      let nameless = TransportSecurity.tls(TLSFiles(identity: nil, authority: own.authority))
      let before = try await certificateEnd(rig)
      #expect(await rig.refusal(of: nameless, token: "sesame").contains("unknown token"))
      for number in rig.numbers {
        let name = "\(certificates.folder)/replica-n\(number)"
        for file in ["\(name).pem", "\(name).key"] {
          try FileManager.default.removeItem(atPath: file)
        }
        _ = try certificates.replica("n\(number)", "--days", "700")
      }
      try "\u{FEFF}# new\r\nwriter\tsesame \r\n".write(
        toFile: "\(certificates.folder)/tokens.txt", atomically: true, encoding: .utf8)
      try await Self.hangUp(rig, until: "reloaded certificates")
      #expect(await rig.refusal(of: nameless, token: "sesame").contains("let in"))
      #expect(try await certificateEnd(rig) > before + 300 * 86_400)

      try "what\n".write(
        toFile: "\(certificates.folder)/revoked.txt", atomically: true, encoding: .utf8)
      try await Self.hangUp(rig, until: "reload failed")
      #expect(try rig.log(of: 1).contains("line 1, 'what'"))
      #expect(await rig.refusal(of: nameless, token: "sesame").contains("let in"))
      let failure = try await rig.answeredStatus(of: 1).reloadFailure
      #expect(failure?.contains("line 1, 'what'") == true)
      #expect(try await rig.answeredMetric("aion_reload_failed", of: 1) == 1)
      let identity = try #require(own.identity)
      let files = ["--certificate", identity.certificate, "--key", identity.key]
      let status = try await Ended(
        "aionctl", ["status", "-s", "\(rig.address(of: 1))", "--authority", own.authority] + files)
      #expect(status.output.contains("n1: its last reload failed"), "\(status.output)")

      try "serial=AB\r\n".write(
        toFile: "\(certificates.folder)/revoked.txt", atomically: true, encoding: .utf8)
      try await Self.hangUp(rig, until: "reloaded certificates")
      try await rig.wait("the new list is in force") { $0[1]?.reloadFailure == nil }
      #expect(try await rig.answeredMetric("aion_reload_failed", of: 1) == 0)
      #expect(try await rig.answeredMetric("aion_reloads_failed_total", of: 1) == 1)
      await rig.checkServes(after: "a renewal")
    }
  }

  private func certificateEnd(_ rig: ClusterRig) async throws -> Int {
    try await rig.count("aion_tls_certificate_expiry_seconds") / rig.numbers.count
  }
}
