import AionRPC
import ClusterRig
import Foundation
import TestSupport
import Testing

/// An authority for one test, in a folder that is removed with it.
final class TestCertificates: Sendable {
  let certificates: DevelopmentCertificates

  init() throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())")
    certificates = try DevelopmentCertificates(in: folder.path)
  }

  deinit { try? FileManager.default.removeItem(atPath: certificates.folder) }

  func replica(_ name: String) throws -> TransportSecurity {
    .tls(try certificates.replica(name))
  }

  func node(_ name: String) throws -> TransportSecurity {
    .tls(try certificates.node(name, "--role", "writer"))
  }

  func client(_ name: String, _ role: ClientRole) throws -> TransportSecurity {
    .tls(try certificates.client(name, role))
  }

  func path(_ name: String) -> String { "\(certificates.folder)/\(name)" }

  /// The files `NAME.pem` and `NAME.key`.
  func identity(_ name: String) -> TLSFiles.Identity {
    TLSFiles.Identity(certificate: path("\(name).pem"), key: path("\(name).key"))
  }

  /// Runs lines of the shell in the folder. There `issue NAME ISSUER DAYS EXTENSION` makes a
  /// certificate that `aionctl certs` would not.
  func shell(_ lines: String) async throws {
    let script = """
      cd '\(certificates.folder)'
      issue() {
        openssl ecparam -name prime256v1 -genkey -noout -out $1.key
        printf 'subjectKeyIdentifier=hash\\nauthorityKeyIdentifier=keyid\\n%s\\n' $4 >$1.ext
        openssl req -new -key $1.key -subj /CN=$1 | openssl x509 -req -CA $2.pem -CAkey $2.key \
          -CAcreateserial -days $3 -extfile $1.ext -out $1.pem
      }
      \(lines)
      """
    let ended = try await Program.run("/bin/sh", ["-ec", script])
    try #require(ended.exitCode == 0, "\(ended.errors)")
  }
}
