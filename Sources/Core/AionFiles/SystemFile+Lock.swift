#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

extension SystemFile {
  package enum Locking: Sendable {
    case taken
    case heldByAnother
    /// The file system has no locks, or none for folders. Nothing keeps another process out.
    case notOffered
  }

  /// Takes the exclusive lock, which ends with the process at the latest.
  package func lock(waiting: Bool = false) throws(SystemError) -> Locking {
    do throws(SystemError) {
      try SystemError.retrying { Int(flock(descriptor, waiting ? LOCK_EX : LOCK_EX | LOCK_NB)) }
      return .taken
    } catch {
      if error.number == EWOULDBLOCK { return .heldByAnother }
      // NFS locks only what is open for writing, which a folder never is.
      guard error.meaning == .notOffered || [EBADF, EISDIR].contains(error.number) else {
        throw error
      }
      return .notOffered
    }
  }

  /// Closing is not enough: a forked process shares the descriptor until it calls `exec`.
  ///
  /// - Returns: False if the file system offers no locks.
  @discardableResult
  package func unlock() -> Bool { flock(descriptor, LOCK_UN) == 0 }
}
