import AionOutput
import AionRPC
import AionText

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// A directory with an authority and the certificates that it has signed.
struct CertificateFolder {
  static let authorityName = "ca"

  let path: String

  func certificate(_ name: String) -> String { "\(path)/\(name).pem" }
  func key(_ name: String) -> String { "\(path)/\(name).key" }

  var authority: TLSFiles.Identity {
    TLSFiles.Identity(
      certificate: certificate(Self.authorityName), key: key(Self.authorityName))
  }

  var hasAuthority: Bool {
    [authority.certificate, authority.key].allSatisfy(FileManager.default.isReadableFile)
  }

  /// The names of its certificates, sorted.
  func certificates() throws(CertificateFault) -> [String] {
    do {
      return try FileManager.default.contentsOfDirectory(atPath: path)
        .filter { $0.hasSuffix(".pem") }.map { String($0.dropLast(4)) }.sorted()
    } catch {
      throw .system("\(path) cannot be read; is there such a directory?")
    }
  }

  /// Creates the directory if it does not exist. Only its owner can use it.
  func make() throws(CertificateFault) {
    do {
      try FileManager.default.createDirectory(
        atPath: path, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    } catch {
      throw .system("cannot make the directory \(path): \(error.reason)")
    }
  }

  /// - Throws: `exists` if there is a certificate or a key with that name.
  func checkFree(_ name: String) throws(CertificateFault) {
    for file in [certificate(name), key(name)] where FileManager.default.fileExists(atPath: file) {
      throw .exists(file: file)
    }
  }

  /// Writes a key, which only its owner can read, and its certificate; both or neither.
  func add(_ name: String, certificate: String, key: String) throws(CertificateFault) {
    let keyFile = self.key(name)
    try Self.create(keyFile, holding: key, mode: 0o600)
    do throws(CertificateFault) {
      try Self.create(self.certificate(name), holding: certificate, mode: 0o644)
    } catch {
      unlink(keyFile)
      throw error
    }
  }

  /// The list of revoked serial numbers, one on each line.
  var revocationFile: String { "\(path)/revoked.txt" }

  /// - Throws: `notAList`. A missing file counts as an empty list.
  func revoked() throws(CertificateFault) -> RevocationList {
    let text = try revocationText()
    do throws(RevocationFault) { return try RevocationList(text: text) } catch {
      throw .notAList(file: revocationFile, error)
    }
  }

  /// The text in UTF-8 with LF, whatever program has saved it.
  private func revocationText() throws(CertificateFault) -> String {
    guard FileManager.default.fileExists(atPath: revocationFile) else { return "" }
    do throws(TextFileFault) {
      return try TextFile.lines(of: revocationFile, atMost: TextFile.listLimit)
        .map { $0.text + "\n" }.joined()
    } catch {
      throw .system("\(error)")
    }
  }

  /// Adds a serial number, unless the list has it already. The file is replaced atomically.
  func revoke(_ serial: CertificateSerial, _ remark: String) throws(CertificateFault) {
    guard try !revoked().contains(serial) else { return }
    var text = try revocationText()
    text += remark.isEmpty ? "\(serial)\n" : "\(serial) \(remark)\n"
    do { try Data(text.utf8).write(to: URL(filePath: revocationFile), options: .atomic) } catch {
      throw .system("cannot write \(revocationFile): \(error.reason)")
    }
  }

  /// Fails if the file exists, even if another process creates it at the same moment.
  private static func create(
    _ file: String, holding text: String, mode: mode_t
  ) throws(CertificateFault) {
    let descriptor = open(file, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
    guard descriptor >= 0 else {
      if errno == EEXIST { throw .exists(file: file) }
      throw .system("\(file): \(String(cString: strerror(errno)))")
    }
    defer { close(descriptor) }
    do throws(OutputFailure) {
      try OpenFile(descriptor).writeAll(Array(text.utf8))
      guard fsync(descriptor) == 0 else { throw OutputFailure(errno) }
    } catch {
      unlink(file)
      throw .system("\(file): \(error)")
    }
  }
}
