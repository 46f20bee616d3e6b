import AionRPC
import Foundation
import TestSupport
import Testing

@Suite("Kinds of keys for TLS", .timeLimit(.minutes(5)))
struct KeyKindTests {
  private static let kinds: [(options: [String], kind: KeyKind)] = [
    (["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"], .p256),
    (["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-384"], .p384),
    (["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-521"], .p521),
    (["-newkey", "ed25519"], .ed25519), (["-newkey", "rsa:1024"], .rsa(bits: 1_024)),
    (["-newkey", "rsa:2047"], .rsa(bits: 2_047)), (["-newkey", "rsa:2048"], .rsa(bits: 2_048)),
  ]

  /// A self-signed certificate with its key.
  private func make(_ options: [String], in folder: URL) async throws -> TLSFiles {
    let (certificate, key) = (folder.appending(path: "own.pem"), folder.appending(path: "own.key"))
    let made = try await Program.run(
      "openssl",
      ["req", "-x509", "-nodes", "-subj", "/CN=own", "-days", "2"]
        + ["-addext", "subjectAltName=IP:127.0.0.1"]
        + ["-keyout", key.path, "-out", certificate.path] + options)
    try #require(made.exitCode == 0, "\(made.errors)")
    return TLSFiles(
      certificate: certificate.path, key: key.path, authority: certificate.path)
  }

  @Test("Supported keys make connections; others are refused at the start", .needs("openssl"))
  func talk() async throws {
    for (options, kind) in Self.kinds {
      let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())")
      try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
      defer { try? FileManager.default.removeItem(at: folder) }
      let files = try await make(options, in: folder)
      guard kind.isUsable else {
        let fault = await #expect(throws: ListenFault.self) {
          _ = try await Endpoint.start(for: TestHost(1)) { $0.security = .tls(files) }
        }
        let text = "\(try #require(fault))"
        #expect(text.contains("\(folder.path)/own.pem") && text.contains("\(kind)"), "\(text)")
        continue
      }
      let endpoint = try await Endpoint.start(for: TestHost(1)) {
        $0.security = .tls(files)
        $0.policy = .trustful
      }
      let client = try await ClientConnection.open(
        to: endpoint.address, as: "x", security: .tls(files))
      #expect(try await client.call(Request([1], timeout: .seconds(60))) == [1], "\(kind)")
      await endpoint.close()
    }
  }

  @Test("An incomplete key, or other bytes, are no key")
  func torn() {
    // P-256, without the point itself.
    let start: [UInt8] = [
      0x30, 0x59, 0x30, 0x13, 6, 7, 0x2a, 0x86, 0x48, 0xce, 0x3d, 2, 1, 6, 8, 0x2a, 0x86, 0x48,
      0xce, 0x3d, 3, 1, 7, 3, 0x42, 0,
    ]
    let whole = start + [UInt8](repeating: 4, count: 65)
    #expect(KeyKind(subjectPublicKeyInfo: whole) == .p256)
    for length in 0..<whole.count {
      #expect(KeyKind(subjectPublicKeyInfo: Array(whole.prefix(length))) == nil)
    }
    #expect(KeyKind(subjectPublicKeyInfo: [0x30, 0x84, 0xff, 0xff, 0xff, 0xff]) == nil)
  }
}
