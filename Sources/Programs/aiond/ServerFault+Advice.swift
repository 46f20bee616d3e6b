import AionCluster
import AionLog
import AionModel
import AionRPC
import AionServer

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

extension ServerFault {
  /// The fault, and the option that it concerns.
  func explained(for configuration: ServerConfiguration) -> String {
    advice(for: configuration).map { "\(self). \($0)" } ?? "\(self)"
  }

  private func advice(for configuration: ServerConfiguration) -> String? {
    switch self {
    case .listen(.bind(let address, _)):
      let option =
        switch address {
        case configuration.listen: "--listen"
        case configuration.pages: "--http"
        case configuration.api: "--api"
        case configuration.postgres: "--postgres"
        default: "--listen"
        }
      return "Choose another address with \(option)"
    case .listen(.plaintextBeyondLoopback):
      return "Give certificates with --tls-certificate, --tls-key and --tls-authority (aionctl "
        + "certs makes them), or do without encryption with --insecure-beyond-loopback"
    case .listen(.tls(let fault)):
      guard case .tls(let files) = configuration.security else { return nil }
      return option(of: fault, among: files).map { "Correct \($0)" }
    case .directory(.otherNode(let found, _)): return "Start that member with --name \(found)"
    case .directory(.log(.file(let error))): return advice(about: error, configuration.directory)
    default: return nil
    }
  }

  /// The option that names the file with the fault.
  private func option(of fault: TLSFault, among files: TLSFiles) -> String? {
    switch fault {
    case .notACertificate(let file):
      file == files.identity?.certificate ? "--tls-certificate" : "--tls-authority"
    case .notAKey: "--tls-key"
    case .notARevocationList: "--tls-revoked"
    case .noIdentity, .protectionChanged, .unusable: nil
    }
  }

  private func advice(about error: FileError, _ directory: String) -> String? {
    switch error.kind {
    case .notFound where error.operation == .create:
      let parent = URL(filePath: directory).deletingLastPathComponent().path
      return "The parent of --data must exist: mkdir -p \(quoted(parent))"
    case .permission where error.operation == .create && error.path == directory:
      return "Make it as root: install -d -m 700 -o \(geteuid()) \(quoted(directory))"
    case .foreignOwner(let owner, process: 0):
      let name = getpwuid(owner).map { String(cString: $0.pointee.pw_name) } ?? "'#\(owner)'"
      return "Run the command as that user: sudo -u \(name) aiond …"
    case .permission, .foreignOwner:
      return """
        Give user \(geteuid()) the directory of --data (chown -R), or group \(getegid()) a volume \
        of root that it may write (fsGroup)
        """
    case .notADirectory: return "--data must name a directory"
    default: return nil
    }
  }

  /// A path as one word of a shell command.
  private func quoted(_ path: String) -> String {
    "'" + path.escaping("'", as: #"'\''"#) + "'"
  }
}
