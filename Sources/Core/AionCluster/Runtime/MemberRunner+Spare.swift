import AionCatalog
import AionLog
import AionModel
import AionNode
import AionRaft

extension MemberRunner {
  /// A member of a larger group has its second copy on the others.
  private func keepsSpare(of size: ByteCount) -> Bool {
    member.membership.members == [member.identity.replica] && size < spareLimit
  }

  mutating func renewSpare(onlyIfDue: Bool) {
    guard !isWritingSpare, member.fault == nil else { return }
    let size = member.catalog.snapshot.estimatedSize
    guard keepsSpare(of: size) else { return removeSpare() }
    // It must not take the room of the snapshot that frees the log.
    guard directory.freeSpace.map({ $0.bytes >= 2 * snapshotRoom.bytes }) ?? true,
      spareSchedule.takeTurn(applied: member.applied, catalogSize: size, now: .now) || !onlyIfDue,
      let work = member.spareWork
    else { return }
    isWritingSpare = true
    background.start(work, as: member.spare)
  }

  /// The queue is closed, so this thread writes the snapshot itself.
  mutating func renewSpareAtClose() {
    guard let work = member.spareWork else { return }
    guard keepsSpare(of: member.catalog.snapshot.estimatedSize) else { return removeSpare() }
    let spare = member.spare
    if spare.statedIndex == member.applied, spare.verifiedIndex() != nil { return }
    finishSpare(background.perform(work, into: spare.store))
  }

  mutating func finishSpare(_ outcome: Result<SnapshotMetadata, LogFault>) {
    isWritingSpare = false
    guard case .failure(let fault) = outcome else { return }
    post(
      PlaneEvent(
        .warning, "the spare snapshot could not be written; the newest writes have one copy only",
        ["reason": "\(fault)"]))
  }

  private func removeSpare() {
    if (try? directory.open(spareSnapshotName, for: .reading)) != nil { member.spare.remove() }
  }
}

extension ClusterSnapshot {
  /// The metadata, and 64 bytes for each record. It takes constant time.
  var estimatedSize: ByteCount { metadataLength + ByteCount(64 * recordCount) }
}
