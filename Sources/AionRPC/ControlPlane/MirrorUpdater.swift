import AionCatalog
import AionModel

/// Keeps a mirror up to date until its task is cancelled.
struct MirrorUpdater {
  let remote: RemoteControlPlane
  let mirror: Mirror

  func run() async {
    var failures = 0
    while !Task.isCancelled {
      let before = mirror.activity.changes
      let end = await followWhileFresh()
      if mirror.activity.changes > before { failures = 0 }
      failures += 1
      mirror.interrupted()
      if end == .snapshotNeeded, await beginAgain() { continue }
      _ = await remote.link.pause(before: failures)
    }
  }

  private enum End { case snapshotNeeded, lost }

  /// Follows one member, until that ends or the member falls behind its group.
  private func followWhileFresh() async -> End {
    await withTaskGroup(of: End.self) { tasks in
      tasks.addTask { await follow() }
      tasks.addTask {
        await waitUntilBehind()
        return .lost
      }
      defer { tasks.cancelAll() }
      return await tasks.next() ?? .lost
    }
  }

  /// Returns when the group has applied entries and the mirror gets none, or on cancellation.
  ///
  /// A member with a full disk or without its leader looks like one of an idle group. A
  /// linearizable read shows the difference, and leaves the client at a member that answered it.
  private func waitUntilBehind() async {
    let timeout = remote.link.configuration.attemptTimeout
    while !Task.isCancelled {
      let (applied, contact) = (mirror.snapshot.applied, mirror.lastContact)
      // Without an empty page meanwhile, a long one may be on its way over a slow link.
      guard await stays(at: applied, for: timeout * 2), mirror.lastContact > contact,
        let newest = try? await remote.reading(.linearizable).answer(to: .versions).index
      else { continue }
      if newest > applied, await stays(at: applied, for: timeout / 2) { return }
    }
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

  private func beginAgain() async -> Bool {
    let least = mirror.snapshot.applied
    guard let snapshot = try? await remote.reading(.local(atLeast: least)).snapshot()
    else { return false }
    mirror.begin(from: snapshot)
    return true
  }
}
