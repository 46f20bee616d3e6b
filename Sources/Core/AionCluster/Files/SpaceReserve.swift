import AionLog
import AionModel

/// A file without content that holds the room for one snapshot. On a full disk, deleting it lets
/// the member write the snapshot that frees the log.
struct SpaceReserve {
  private static let fileName = "reserve"

  let directory: MemberDirectory

  /// A failure leaves a smaller reserve, and the next call tries again.
  func hold(_ size: ByteCount) {
    let file =
      (try? directory.open(Self.fileName, for: .updating)) ?? (try? directory.create(Self.fileName))
    guard let file, let held = try? file.size(), held < size else { return }
    try? file.allocate(size)
  }

  /// - Returns: Whether there was a reserve.
  @discardableResult
  func release() -> Bool {
    (try? directory.open(Self.fileName, for: .reading)) != nil
      && (try? directory.remove(Self.fileName)) != nil
  }
}
