public import AionCatalog
public import AionModel
import Synchronization

// The rule by which caches and `aionctl changes --follow` leave a member. A member that is cut off
// from its group, or whose disk is full, still answers, and has no changes to tell.

extension RemoteControlPlane {
  /// How long a member that is followed may send nothing, or be without a leader's confirmation.
  /// Both happen every second if all is well.
  var followingLimit: Duration { max(attemptTimeout * 2, .seconds(3)) }

  /// Follows the changes at one member, until `page` returns false or the member is out of date.
  /// The next call goes to another member.
  ///
  /// - Returns: Why the member was left, as a sentence.
  /// - Throws: As `follow(from:eachPage:)`; `unreachable` also if the member sends nothing.
  package func followWhileCurrent(
    from index: LogIndex, eachPage handle: (ChangePage) async -> Bool
  ) async throws(ClusterError) -> String {
    let (member, begun) = (link.directory.next, link.time())
    let progress = FollowingProgress(through: index.previous)
    let comparing = Task { await compareWithGroup(progress) }
    defer { comparing.cancel() }
    var reason: String?
    do throws(ClusterError) {
      try await link.follow(from: index, for: .whileAlive(followingLimit)) { page in
        progress.note(page)
        guard await handle(page) else { return false }
        reason =
          page.outdatedness(after: link.time() - begun, limit: followingLimit)
          ?? (progress.isBehind ? "it does not get the changes of its group" : nil)
        return reason == nil
      }
    } catch {
      if reason == nil { throw error }
    }
    guard let reason, let member else { throw .unreadable }
    link.directory.failed(member)
    return "leaving \(member): \(reason)"
  }

  /// Members of earlier releases do not say how current they are. A linearizable read shows whether
  /// the group has changes that do not come.
  private func compareWithGroup(_ progress: FollowingProgress) async {
    func stays(at index: LogIndex, for time: Duration) async -> Bool {
      try? await Task.sleep(for: time)
      return !Task.isCancelled && progress.through == index
    }
    while !Task.isCancelled, !progress.hasContact {
      let through = progress.through
      guard await stays(at: through, for: attemptTimeout * 2), !progress.hasContact,
        let newest = try? await reading(.linearizable).answer(to: .versions).index,
        newest > through, await stays(at: through, for: attemptTimeout / 2)
      else { continue }
      progress.noteBehind(at: through)
    }
  }
}

extension RemoteControlPlane: ChangeSource {
  /// Asks one member after the other, for as long as it takes: also while the group is away.
  public func changePage(from index: LogIndex) async throws(ClusterError) -> ChangePage {
    var failures = 0
    while !link.directory.isClosed {
      var found: ChangePage?
      do throws(ClusterError) {
        _ = try await followWhileCurrent(from: index) { page in
          if page.through >= index { found = page }
          return found == nil
        }
      } catch {
        if found == nil, !error.isWorthAnother { throw error }
      }
      if let found { return found }
      failures += 1
      _ = await link.pause(before: failures)
      if Task.isCancelled { throw .cancelled }
    }
    throw .closed
  }
}

extension ChangePage {
  /// Why the member that has sent this page cannot have the newest changes; nil if it may.
  ///
  /// - Parameter followed: For how long it has been followed.
  package func outdatedness(after followed: Duration, limit: Duration) -> String? {
    // A member that still has changes to send is of use.
    guard let contact, through >= contact.applied, contact.age ?? followed > limit else {
      return nil
    }
    return "it is at entry \(contact.applied), and no leader has confirmed that "
      + (contact.age.map { "for \($0.components.seconds) s" } ?? "since it started")
  }
}

/// What the pages of one member have shown.
private final class FollowingProgress: Sendable {
  private struct State {
    var through: LogIndex
    var hasContact = false
    /// An index after which the group has changes.
    var passed: LogIndex?
  }

  private let state: Mutex<State>

  init(through: LogIndex) { state = Mutex(State(through: through)) }

  var through: LogIndex { state.withLock { $0.through } }
  var hasContact: Bool { state.withLock { $0.hasContact } }
  var isBehind: Bool { state.withLock { $0.passed == $0.through && !$0.hasContact } }

  func note(_ page: ChangePage) {
    state.withLock { state in
      state.through = max(state.through, page.through)
      state.hasContact = page.contact != nil
    }
  }

  func noteBehind(at index: LogIndex) { state.withLock { $0.passed = index } }
}
