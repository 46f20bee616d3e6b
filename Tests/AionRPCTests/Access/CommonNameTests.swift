import AionRPC
import Foundation
import TestSupport
import Testing

@Suite("The common name of a certificate", .timeLimit(.minutes(5)))
struct CommonNameTests {
  @Test(
    "It is the last one of the subject, with all its characters", .needs("openssl"),
    arguments: [
      ("/CN=anna;ops>1", "anna;ops>1"), ("/CN=all/O=An office/CN=anna", "anna"),
      ("/O=An office", ""),
    ])
  func name(subject: String, name: String) async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let made = try await Program.run(
      "openssl",
      ["req", "-x509", "-nodes", "-newkey", "rsa:2048", "-subj", subject]
        + ["-keyout", "\(folder.path)/own.key", "-out", "\(folder.path)/own.pem"])
    try #require(made.exitCode == 0, "\(made.errors)")
    #expect(try Certificate(file: "\(folder.path)/own.pem").name == name)
  }
}
