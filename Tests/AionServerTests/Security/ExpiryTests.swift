import AionModel
import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("The end of a certificate's chain", .serialized, .timeLimit(.minutes(5)))
struct ExpiryTests {
  private func hour(_ number: Int64) -> WallTime {
    WallTime(nanosecondsSince1970: (24_000 + number) * 3_600_000_000_000)
  }

  @Test("It is a warning for thirty days, logged once a day, and a problem once it has passed")
  func stages() {
    let expiry = CertificateExpiry(CertificateLife(until: hour(0)), authority: "root")
    #expect(expiry.warning(at: hour(-721)) == nil)
    #expect(expiry.warning(at: hour(-719))?.contains("\"root\" of its certificate expires") == true)
    #expect(expiry.warning(at: hour(-1))?.contains("(aionctl certs renew ca)") == true)
    #expect(expiry.problem(at: hour(0)) == nil && expiry.problem(at: hour(1)) != nil)
    let due = (-800...30).filter { expiry.isDue(at: hour($0), after: hour($0 - 1)) }
    #expect(due == Array(stride(from: -719, through: 25, by: 24)))
  }

  @Test("A certificate of seven days is a warning only in its last quarter")
  func shortLived() {
    let expiry = CertificateExpiry(CertificateLife(until: hour(0), length: .seconds(7 * 86_400)))
    #expect((-168...0).first { expiry.warning(at: hour($0)) != nil } == -41)
  }

  @Test(
    "An expired authority is in log, pages and metrics; the member is ready; SIGHUP mends it",
    .needs("openssl"))
  func authority() async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    func shell(_ lines: String) async throws {
      let ended = try await Ended("/bin/sh", ["-ec", "cd '\(folder)'\n\(lines)"])
      try #require(ended.status == 0, "\(ended.errors)")
    }
    let past = ["--directory", folder, "--not-before", "2020-01-01", "--days", "1"]
    try #require(try await Ended("aionctl", ["certs", "ca"] + past).status == 0)
    try await shell(
      """
      openssl ecparam -name prime256v1 -genkey -noout -out own.key
      openssl req -new -key own.key -subj /CN=own |
        openssl x509 -req -CA ca.pem -CAkey ca.key -CAcreateserial -days 365 -out own.pem
      """)
    let options = [
      "--tls-certificate", "\(folder)/own.pem", "--tls-key", "\(folder)/own.key",
      "--tls-authority", "\(folder)/ca.pem",
    ]
    try await ClusterRig.run(founders: 1, options: options) { rig in
      try await rig.wait("it is ready") { $0[1]?.isReady == true }
      let (problem, end) = ("aion_problem{problem=\"certificate_expired\"}", "2020-01-02")
      #expect(try await rig.answeredMetric(problem, of: 1) == 1)
      let metric = try await rig.answeredMetric("aion_tls_certificate_expiry_seconds", of: 1)
      #expect(metric == 1_577_923_200)
      #expect(try await rig.answeredPage("/healthz", of: 1).text.contains("expired on \(end)"))
      #expect(try rig.log(of: 1).contains("of its certificate has expired on \(end)"))

      try await shell("openssl x509 -in ca.pem -signkey ca.key -days 99 >new; cat new >>ca.pem")
      try rig.hangUp(1)
      try await rig.wait("the problem is gone") { $0[1]?.problems == [] }
    }
  }
}
