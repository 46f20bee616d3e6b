import AionFiles
import AionLog
import AionModel

/// A file without content that holds the room for one snapshot. On a full disk, deleting it lets
/// the member write the snapshot that frees the log.
struct SpaceReserve {
  private static let fileName = "reserve"
  /// Where the blocks must be written, this takes the member's thread a few milliseconds a second.
  private static let step = ByteCount.mebibytes(4)

  let directory: MemberDirectory

  /// A failure leaves a smaller reserve, and the next call tries again.
  func hold(_ size: ByteCount) {
    let file =
      (try? directory.open(Self.fileName, for: .updating)) ?? (try? directory.create(Self.fileName))
    guard let file else { return }
    defer { withExtendedLifetime(file) {} }
    // The catalog has shrunk.
    if let held = try? file.size(), held > size + Self.step { try? file.truncate(to: size) }
    if let real = file.real {
      try? real.system.holdBlocks(for: size.bytes, writingAtMost: Self.step.bytes)
    } else if let held = try? file.size(), held < size {
      // The simulated disk has no sparse files.
      try? file.truncate(to: size)
    }
  }

  /// - Returns: Whether there was a reserve.
  @discardableResult
  func release() -> Bool {
    (try? directory.open(Self.fileName, for: .reading)) != nil
      && (try? directory.remove(Self.fileName)) != nil
  }
}
