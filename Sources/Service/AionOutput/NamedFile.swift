import AionFiles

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
package enum NamedFile {
  /// Replaces the file atomically and durably. A path that is no regular file, such as `/dev/null`
  /// or a pipe, is written to instead.
  ///
  /// - Parameter isSecret: Whether only the owner may read a new file, whatever the permissions of
  ///   the old one were.
  /// - Throws: `NamedFileFault`.
  package static func write(_ bytes: [UInt8], to path: String, isSecret: Bool = false) throws {
    try write(chunks: CollectionOfOne(bytes), to: path, isSecret: isSecret)
  }

  package static func write(
    chunks: some Sequence<[UInt8]>, to path: String, isSecret: Bool
  ) throws {
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT != S_IFREG else {
      // A symbolic link is followed and stays.
      let file = URL(filePath: path).resolvingSymlinksInPath()
      return try publish(file.path(percentEncoded: false), mode: isSecret ? 0o600 : nil) {
        file throws(SystemError) in try file.replace(byChunks: chunks)
      }
    }
    let descriptor = open(path, O_WRONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw NamedFileFault(path: path, failure: OutputFailure(errno)) }
    defer { close(descriptor) }
    do throws(OutputFailure) {
      for chunk in chunks { try OpenFile(descriptor).writeAll(chunk) }
    } catch {
      throw NamedFileFault(path: path, failure: error)
    }
  }

  /// Whether `write` would replace a file. Follows a symbolic link.
  package static func isTaken(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
  }

  /// The permissions of a file, as for chmod(1); nil if the file does not exist.
  package static func permissions(of path: String) -> Int? {
    var status = stat()
    return stat(path, &status) == 0 ? Int(status.st_mode & 0o777) : nil
  }

  /// - Parameter mode: As in `AtomicFile`.
  package static func replace(_ path: String, by bytes: [UInt8], mode: Int?) throws(NamedFileFault)
  {
    try publish(path, mode: mode) { file throws(SystemError) in try file.replace(by: bytes) }
  }

  /// Fails if the file exists.
  package static func create(
    _ path: String, holding bytes: [UInt8], mode: Int
  ) throws(NamedFileFault) {
    try publish(path, mode: mode) { file throws(SystemError) in try file.create(holding: bytes) }
  }

  /// A backup on a shared disk is better than none, so a folder without syncs only gets a warning.
  private static func publish(
    _ path: String, mode: Int?, _ write: (AtomicFile) throws(SystemError) -> SystemError?
  ) throws(NamedFileFault) {
    do throws(SystemError) {
      let file = AtomicFile(path, mode: mode, durability: .ifPossible)
      guard let reason = try write(file) else { return }
      StandardError.print(
        "warning: \(path) is written, but a crash could undo that, because its folder was not "
          + "synced: \(reason)")
    } catch {
      throw NamedFileFault(path: path, failure: OutputFailure(error.number))
    }
  }
}

/// The reason why a file was not written completely.
package struct NamedFileFault: Error, Equatable, CustomStringConvertible {
  package let path: String
  package let failure: OutputFailure

  package var description: String { "cannot write \(path): \(failure)" }
}
