import AionModel
import AionRPC
import ClusterRig
import Foundation
import TestSupport
import Testing

@Suite(
  "aionctl certs renew, and authorities of other programs", .needs("openssl"),
  .timeLimit(.minutes(5)))
struct CertificateRenewingTests {
  private let files: TestCertificates

  init() throws { files = try TestCertificates() }

  private func certs(_ line: String) async throws -> Program {
    let words = line.split(separator: " ").map(String.init)
    return try await Program.aionctl(["certs"] + words + ["-d", files.certificates.folder])
  }

  private func succeed(_ lines: String...) async throws {
    for line in lines {
      let ended = try await certs(line)
      try #require(ended.exitCode == 0, "\(line): \(ended.errors)")
    }
  }

  /// - Returns: The names that it lists.
  private func renew(_ options: String) async throws -> [String] {
    struct Row: Decodable { var name: String }
    let ended = try await certs("renew --json \(options)")
    try #require(ended.exitCode == 0, "\(ended.errors)")
    return try JSONDecoder().decode([Row].self, from: Data(ended.output.utf8)).map(\.name)
  }

  /// Expects that it ends with 1, and changes no file.
  private func expectRefusal(of line: String, _ complaint: String) async throws {
    let before = try contents()
    let ended = try await certs(line)
    #expect(ended.exitCode == 1 && ended.errors.contains(complaint), "\(line): \(ended.errors)")
    #expect(try contents() == before, "\(line)")
  }

  private func read(_ name: String) throws -> Certificate {
    try Certificate(file: files.path("\(name).pem"))
  }

  private func contents() throws -> [String: Data?] {
    let names = try FileManager.default.contentsOfDirectory(atPath: files.certificates.folder)
    return Dictionary(
      uniqueKeysWithValues: names.map { ($0, FileManager.default.contents(atPath: files.path($0))) }
    )
  }

  private func days(of name: String) throws -> Int64 {
    let certificate = try read(name)
    return (certificate.notAfter.nanosecondsSince1970 - certificate.notBefore.nanosecondsSince1970)
      / 86_400_000_000_000
  }

  @Test("An expired certificate connects again with its key; only dates and serial number change")
  func expired() async throws {
    try await succeed(
      "replica a --host 127.0.0.1 --host db.example --not-before 2020-01-01 --days 9")
    let (old, key) = (try read("replica-a"), try contents()["replica-a.key"])
    let ended = try await certs("renew replica-a")
    #expect(ended.exitCode == 0, "\(ended.errors)")
    #expect(ended.errors.contains("to its holder"))
    #expect(try read("replica-a").serial != old.serial && days(of: "replica-a") == 9)
    #expect(try contents()["replica-a.key"] == key)
    try await files.shell(
      """
      show() { openssl x509 -in $1 -noout -text -certopt no_serial,no_validity,no_sigdump; }
      test "$(show replica-a.pem)" = "$(show replica-a.replaced)"
      openssl verify -x509_strict -CAfile ca.pem replica-a.pem
      """)
    let own = TLSFiles(identity: files.identity("replica-a"), authority: files.path("ca.pem"))
    let endpoint = try await Endpoint.start(for: TestHost(1)) { $0.security = .tls(own) }
    _ = try await ClientConnection.open(
      to: endpoint.address, as: "anna", security: files.client("anna", .admin))
    await endpoint.close()
  }

  @Test("It chooses by names and by the days that are left; the authority only by its name")
  func chosen() async throws {
    try await succeed("replica a --days 10", "node b --days 40", "client c --role reader --days 20")
    #expect(try await renew("--expires-within 5") == [])
    #expect(try await renew("node-b replica-a replica-a --expires-within 30") == ["replica-a"])
    #expect(try await renew("--expires-within 30 --days 50") == ["client-c", "replica-a"])
    #expect(try await renew("--all") == ["client-c", "node-b", "replica-a"])
    #expect(try days(of: "client-c") == 50 && days(of: "node-b") == 40)
    for misuse in ["", "ca --all", "--all --days 0", "--expires-within=-1"] {
      #expect(try await certs("renew \(misuse)").exitCode == 64, "\(misuse)")
    }
  }

  @Test("Certificates that are revoked or not its own are refused by name, and skipped otherwise")
  func refused() async throws {
    try await succeed("replica a", "replica gone", "revoke replica-gone")
    // The twin has the authority's name and key identifier, but another key.
    try await files.shell(
      """
      cp ca.pem copy.pem; echo text >notes.pem
      openssl ecparam -name prime256v1 -genkey -noout -out twin.key
      openssl x509 -in ca.pem -signkey twin.key -out twin.pem
      issue forged twin 9 subjectAltName=URI:aion:admin; rm twin.pem
      """)
    for (name, complaint) in [
      ("replica-gone", "it is revoked"), ("forged", "ca.key has not signed it"),
      ("copy", "a copy of the authority"), ("notes", "no certificate"), ("z", "cannot read"),
    ] {
      try await expectRefusal(of: "renew replica-a \(name)", complaint)
    }
    #expect(try await renew("--all") == ["replica-a"])
    #expect(try await certs("renew --all").errors.contains("forged is not renewed"))
  }

  @Test("Revoking a renewed certificate revokes the earlier ones with its key, and no others")
  func revoked() async throws {
    try await succeed("node a", "renew node-a")
    try await files.shell("rm node-a.pem node-a.key")
    var serials: Set<CertificateSerial> = []
    for line in ["node a", "renew node-a", "renew node-a"] {
      try await succeed(line)
      serials.insert(try read("node-a").serial)
    }
    try await succeed("revoke node-a")
    #expect(try RevocationList(file: files.path("revoked.txt")).serials == serials)
  }

  @Test("A key is revoked under each of its numbers, also in a copy", arguments: 0..<3)
  func revokedKey(way: Int) async throws {
    try await succeed("node a", "node b")
    let first = try read("node-a").serial
    try await files.shell("cp node-a.pem copy.pem")
    try await succeed("renew --all")
    let serials = [first, try read("node-a").serial, try read("copy").serial]
    try await succeed("revoke " + ["node-a", "--serial \(first)", "--serial \(serials[1])"][way])
    #expect(try RevocationList(file: files.path("revoked.txt")).serials == Set(serials))
    // As an earlier release leaves the list.
    try await files.shell("echo \(first) >revoked.txt")
    #expect(try await renew("--all") == ["node-b"])
  }

  @Test("None outlives the authority, which is renewed so that old and new files work together")
  func authority() async throws {
    try await succeed("replica a", "replica b")
    try await expectRefusal(of: "renew --all --days 4000", "aionctl certs renew ca")
    try await expectRefusal(of: "renew ca --days 10", "ask for more --days")
    try await files.shell("cp ca.pem old")
    #expect(try await renew("replica-a ca --days 4000") == ["ca", "replica-a"])
    #expect(try days(of: "ca") == 4_000)
    try await files.shell(
      "for ca in old ca.pem; do openssl verify -CAfile $ca replica-a.pem replica-b.pem; done")
  }

  @Test("Other blocks of a file, its permissions and a link to it stay; its key is not needed")
  func kept() async throws {
    try await succeed("replica a")
    try await files.shell(
      """
      cat replica-a.key replica-a.pem ca.pem >both; chmod 640 both
      ln -sf both replica-a.pem; mv replica-a.key away
      """)
    try await succeed("renew replica-a --days 7")
    #expect(try days(of: "replica-a") == 7)
    try await files.shell(
      """
      test -L replica-a.pem; test -n "$(find both -perm 640)"
      openssl x509 -in both | cat away - ca.pem | cmp - both
      """)
  }

  @Test(
    "An authority that openssl has made signs and renews",
    arguments: [
      "openssl genrsa -traditional -out ca.key 2048", "openssl genrsa -out ca.key 2048",
      "openssl ecparam -name secp384r1 -genkey -out ca.key",
      "openssl genpkey -algorithm ed25519 -out ca.key",
    ])
  func foreign(key: String) async throws {
    try await files.shell(
      """
      \(key)
      openssl req -x509 -key ca.key -subj '/C=DE/O=An office/CN=own' -days 400 >>ca.pem
      for f in ca.key ca.pem; do awk '{ printf "%s\\r\\n", $0 }' $f >crlf; mv crlf $f; done
      """)
    try await succeed("replica a", "renew ca replica-a")
    try await files.shell("openssl verify -CAfile ca.pem replica-a.pem")
  }

  @Test("An authority of X.509's version 1, without extensions, is still one after its renewal")
  func firstVersion() async throws {
    try await files.shell(
      "openssl req -new -key ca.key -subj /CN=v1 | openssl x509 -req -signkey ca.key -out ca.pem")
    try await succeed("replica a --days 9", "renew ca")
    try await files.shell("openssl verify -CAfile ca.pem replica-a.pem")
  }

  @Test(
    "An authority's key that cannot sign is refused with the cause",
    arguments: [
      ("pkey -in ca.key -aes128 -passout pass:secret", "is encrypted"),
      ("ec -in ca.key -aes128 -passout pass:secret", "is encrypted"),
      ("ecparam -name secp256k1 -genkey", "cannot sign with"),
      ("ecparam -name prime256v1 -genkey", "the key of no certificate"),
      ("x509 -in ca.pem", "holds no key"),
    ])
  func unusable(command: String, complaint: String) async throws {
    try await files.shell("openssl \(command) >new; mv new ca.key")
    try await expectRefusal(of: "replica a", complaint)
  }
}
