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

/// An output file that a person has named.
public enum NamedFile {
  /// Replaces the file atomically. A path that is no regular file, such as `/dev/null` or a pipe,
  /// is written to instead.
  ///
  /// - Parameter isSecret: Whether only the owner may read a new file, whatever the permissions of
  ///   the old one were.
  /// - Throws: `NamedFileFault`, or Foundation's error, which names the file.
  public static func write(_ bytes: [UInt8], to path: String, isSecret: Bool = false) throws {
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT != S_IFREG else {
      // A symbolic link is followed and stays.
      let file = URL(filePath: path).resolvingSymlinksInPath()
      guard !isSecret else { return try replace(file.path(percentEncoded: false), by: bytes) }
      return try Data(bytes).write(to: file, options: .atomic)
    }
    let descriptor = open(path, O_WRONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw NamedFileFault(path: path, failure: OutputFailure(errno)) }
    defer { close(descriptor) }
    do throws(OutputFailure) { try OpenFile(descriptor).writeAll(bytes) } catch {
      throw NamedFileFault(path: path, failure: error)
    }
  }

  /// The permissions of a file, as for chmod(1); nil if the file does not exist.
  package static func permissions(of path: String) -> Int? {
    var status = stat()
    return stat(path, &status) == 0 ? Int(status.st_mode & 0o777) : nil
  }

  private static func replace(_ path: String, by bytes: [UInt8]) throws(NamedFileFault) {
    let part = "\(path).\(UUID().uuidString)"
    do throws(OutputFailure) {
      let descriptor = open(part, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
      guard descriptor >= 0 else { throw OutputFailure(errno) }
      defer { close(descriptor) }
      try OpenFile(descriptor).writeAll(bytes)
      guard fsync(descriptor) == 0, rename(part, path) == 0 else { throw OutputFailure(errno) }
    } catch {
      unlink(part)
      throw NamedFileFault(path: path, failure: error)
    }
  }
}

/// The reason why a file was not written completely.
public struct NamedFileFault: Error, Equatable, CustomStringConvertible {
  public let path: String
  public let failure: OutputFailure

  public var description: String { "cannot write \(path): \(failure)" }
}
