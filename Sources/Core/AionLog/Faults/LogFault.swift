public import AionModel

/// A failure of the file system, or damage of the stored data.
///
/// It is `indirect`, so that results which may hold it are short, and cheap to copy.
public indirect enum LogFault: Error, Hashable, Sendable, CustomStringConvertible {
  /// The operating system refused an operation. No data was lost.
  case file(FileError)
  /// The disk is full. Nothing was written. Reads go on, and writes work again once there is room.
  case diskFull(path: String)
  /// The entry is too large for a batch. Nothing was written.
  case entryTooLarge(index: LogIndex, size: ByteCount, limit: ByteCount)
  /// An earlier write or sync failed. The log writes nothing more until the directory is reopened.
  case poisoned(by: FileError)
  /// The directory is damaged. Its files are left as they are.
  case damaged(LogDamage)

  public var description: String {
    switch self {
    case .file(let error): error.description
    case .diskFull(let path): "\(path): the disk is full; nothing was written. Make room and retry"
    case .entryTooLarge(let index, let size, let limit):
      "entry \(index) takes \(size), a batch holds at most \(limit)"
    case .poisoned(let error):
      "the log takes no more writes after a failure (\(error)). Close and reopen the directory"
    case .damaged(let damage): damage.description
    }
  }
}

extension LogFault {
  /// Whether writes work again without a restart, once there is room on the disk or a free file
  /// descriptor. Until then nothing has changed.
  package var isPassing: Bool {
    switch self {
    case .diskFull: true
    case .file(let error): error.lacksDescriptors
    case .entryTooLarge, .poisoned, .damaged: false
    }
  }
}

extension LogFault {
  /// Classifies a failed read: as damage if the disk has lost the bytes, else as a refusal of the
  /// operating system.
  init(
    reading file: String, at offset: ByteCount = .zero, after index: LogIndex = .zero,
    _ error: FileError
  ) {
    self =
      error.isUnreadable
      ? .damaged(
        LogDamage(file: file, offset: offset, after: index, finding: .unreadable(error)))
      : .file(error)
  }
}
