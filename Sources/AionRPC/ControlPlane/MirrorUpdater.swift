import AionCatalog
import AionModel

/// Keeps a mirror up to date until its task is cancelled.
struct MirrorUpdater {
  let remote: RemoteControlPlane
  let mirror: Mirror

  func run() async {
    var failures = 0
    var hasFetched = false
    while !Task.isCancelled {
      let before = mirror.activity.changes
      let member = remote.link.directory.next
      let end = await followWhileFresh()
      if mirror.activity.changes > before { (failures, hasFetched) = (0, false) }
      failures += 1
      mirror.interrupted()
      if end == .behind, let member { remote.link.directory.failed(member) }
      // If the members forget changes faster than a fetch takes, one fetch follows the other.
      if end != .snapshotNeeded || hasFetched { _ = await remote.link.pause(before: failures) }
      guard end == .snapshotNeeded else { continue }
      hasFetched = true
      await beginAgain()
    }
  }

  private enum End { case snapshotNeeded, lost, behind }

  /// Follows one member, until that ends or the member falls behind its group.
  private func followWhileFresh() async -> End {
    await withTaskGroup(of: End.self) { tasks in
      tasks.addTask { await follow() }
      tasks.addTask {
        await waitUntilBehind()
        return Task.isCancelled ? .lost : .behind
      }
      defer { tasks.cancelAll() }
      return await tasks.next() ?? .lost
    }
  }

  /// Returns when the group has applied entries and the mirror gets none, or on cancellation.
  ///
  /// A member with a full disk or without its leader looks like one of an idle group. A
  /// linearizable read shows the difference.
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

  private func beginAgain() async {
    let least = mirror.snapshot.applied
    guard let snapshot = try? await remote.reading(.local(atLeast: least)).snapshot() else {
      return
    }
    mirror.begin(from: snapshot)
  }
}
