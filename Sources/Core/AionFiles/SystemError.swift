#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The reason why a call of the operating system has failed.
public struct SystemError: Error, Hashable, Sendable, CustomStringConvertible {
  /// What a number means. The numbers differ between systems.
  package enum Meaning {
    case notFound, exists, noSpace, readOnly, permission, notADirectory, symbolicLink, cancelled
    case other
    /// The file system does not offer the call, or not for this kind of file.
    case notOffered
  }

  /// As in `errno`.
  package let number: Int32
  var isOfFolderSync = false

  package init(_ number: Int32) { self.number = number }

  /// The error of the last call on this thread.
  public static var last: SystemError { SystemError(errno) }

  package var meaning: Meaning {
    switch number {
    case ENOENT: .notFound
    case EEXIST: .exists
    case ENOSPC, EDQUOT: .noSpace
    case EROFS: .readOnly
    case EACCES, EPERM: .permission
    case ENOTDIR: .notADirectory
    case ELOOP: .symbolicLink
    case ECANCELED: .cancelled
    case EINVAL, ENOTSUP, EOPNOTSUPP, ENOSYS, ENOTTY, ENOLCK: .notOffered
    default: .other
    }
  }

  public var description: String {
    guard isOfFolderSync, meaning == .notOffered else { return String(cString: strerror(number)) }
    return "the file system cannot sync folders"
  }

  /// Repeats a call that a signal has interrupted, and throws after any other result below zero.
  @discardableResult
  package static func retrying(_ call: () -> Int) throws(SystemError) -> Int {
    while true {
      let result = call()
      if result >= 0 { return result }
      if errno != EINTR { throw .last }
    }
  }
}
