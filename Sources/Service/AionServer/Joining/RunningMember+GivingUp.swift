import AionCluster
import AionLog
import AionModel
import AionRPC

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

extension RunningMember {
  /// Closes the member, and empties its directory unless that has a client's write.
  ///
  /// - Parameter caller: The member of the former cluster that has called. Without one, the log has
  ///   no entry, and the directory stays until the process is admitted.
  /// - Returns: Why the process must not rejoin.
  func giveUp(for caller: Address?) async -> ServerFault? {
    guard let caller else {
      await close()
      return nil
    }
    let configuration = renewal.configuration
    let (directory, note) = (configuration.directory, StopNote(in: configuration.directory))
    let reason =
      "this member has started a second cluster in \(directory), and may have acknowledged writes "
      + "there; its former cluster still runs at \(caller). Save those writes with aionlog export "
      + "\(directory), and run aiond join --set-aside \(caller). To keep the second cluster "
      + "instead, delete \(note.path)"
    switchboard.leave()
    // First, so that no crash lets the second cluster go on.
    try? note.write(reason)
    let wasWritten = member.hasRecentWrite
    await close()
    guard !wasWritten, !member.hasData else { return .configuration(reason) }
    do throws(LogFault) {
      if let folder = try configuration.target(setAside: SetAside()).vacate(at: .now) {
        try? FileManager.default.removeItem(atPath: folder)
      }
      return nil
    } catch {
      return .directory(.log(error))
    }
  }
}
