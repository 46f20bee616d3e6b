import AionCatalog
import AionModel

/// Keeps a mirror up to date until its task is cancelled.
struct MirrorUpdater {
  let remote: RemoteControlPlane
  let mirror: Mirror

  func run() async {
    var failures = 0
    var hasFetched = false
    var silentChecks = 1
    while !Task.isCancelled {
      let before = mirror.activity.changes
      let member = remote.link.directory.next
      let end = await followWhileFresh(silentChecks: silentChecks)
      if mirror.activity.changes > before { (failures, hasFetched) = (0, false) }
      failures += 1
      mirror.interrupted()
      if end == .behind || end == .silent, let member { remote.link.directory.failed(member) }
      // A long page may have been on its way over a slow link.
      if end == .silent { silentChecks = min(2 * silentChecks, 8) }
      // If the members forget changes faster than a fetch takes, one fetch follows the other.
      if end != .snapshotNeeded || hasFetched { _ = await remote.link.pause(before: failures) }
      guard end == .snapshotNeeded else { continue }
      hasFetched = true
      await beginAgain()
    }
  }

  private enum End { case snapshotNeeded, lost, behind, silent }

  /// Follows one member, until that ends or the member falls behind its group.
  private func followWhileFresh(silentChecks: Int) async -> End {
    await withTaskGroup(of: End.self) { tasks in
      tasks.addTask { await follow() }
      tasks.addTask { await waitUntilBehind(silentChecks: silentChecks) }
      defer { tasks.cancelAll() }
      return await tasks.next() ?? .lost
    }
  }

  /// Returns when the group has applied entries and the mirror gets none, or on cancellation.
  ///
  /// A member with a full disk or without its leader looks like one of an idle group. A
  /// linearizable read shows the difference.
  ///
  /// - Parameter silentChecks: For how many checks in a row the member may send no page at all.
  private func waitUntilBehind(silentChecks: Int) async -> End {
    let timeout = remote.link.configuration.attemptTimeout
    var silent = 0
    while !Task.isCancelled {
      let (applied, contact) = (mirror.snapshot.applied, mirror.lastContact)
      let hasStayed = await stays(at: applied, for: timeout * 2)
      silent = mirror.lastContact > contact ? 0 : silent + 1
      guard hasStayed, silent == 0 || silent >= silentChecks,
        let newest = try? await remote.reading(.linearizable).answer(to: .versions).index,
        newest > applied, await stays(at: applied, for: timeout / 2)
      else { continue }
      return silent == 0 ? .behind : .silent
    }
    return .lost
  }

  private func stays(at index: LogIndex, for time: Duration) async -> Bool {
    try? await Task.sleep(for: time)
    return !Task.isCancelled && mirror.snapshot.applied == index
  }

  private func follow() async -> End {
    var fits = true
    do throws(ClusterError) {
      try await remote.follow(from: mirror.snapshot.applied.next) { page in
        fits = mirror.apply(page)
        return fits
      }
      return .lost
    } catch {
      if case .compacted = error { return .snapshotNeeded }
      return fits ? .lost : .snapshotNeeded
    }
  }

  private func beginAgain() async {
    let least = mirror.snapshot.applied
    guard let snapshot = try? await remote.reading(.local(atLeast: least)).snapshot() else {
      return
    }
    mirror.begin(from: snapshot)
  }
}
