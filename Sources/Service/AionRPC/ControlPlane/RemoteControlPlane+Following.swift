public import AionModel
public import AionPlane

// The rule by which caches and `aionctl changes --follow` leave a member. A member that is cut off
// from its group, or whose disk is full, still answers, and has no changes to tell.

extension RemoteControlPlane {
  /// How long a member that is followed may send nothing, or be without a leader's confirmation.
  /// Both happen every second if all is well.
  var followingLimit: Duration { max(attemptTimeout * 2, .seconds(3)) }

  /// Follows the changes at one member, until `page` returns false or the member is out of date.
  /// The next call goes to another member.
  ///
  /// - Parameter era: The era that the index belongs to.
  /// - Returns: Why the member was left, as a sentence.
  /// - Throws: As `follow(from:eachPage:)`; `unreachable` also if the member sends nothing.
  package func followWhileCurrent(
    _ interest: Interest = .everything, from index: LogIndex, in era: Era,
    eachPage handle: (ChangePage) async -> Bool
  ) async throws(ClusterError) -> String {
    let (member, begun) = (link.directory.next, link.time())
    var next = index
    var reason: String?
    var isOtherLog = false
    do throws(ClusterError) {
      try await link.follow(interest, from: index, in: era, for: .whileAlive(followingLimit)) {
        page in
        isOtherLog = await !isPage(page, of: era, askedFrom: index)
        guard !isOtherLog else { return false }
        next = max(next, page.through.next)
        guard await handle(page) else { return false }
        reason = page.outdatedness(after: link.time() - begun, limit: followingLimit)
        return reason == nil
      }
    } catch {
      if let member, case Refusals.tooManyWatchers = error { link.directory.failed(member) }
      if isOtherLog || self.era != era { throw .otherLog(asked: next) }
      if reason == nil { throw error }
    }
    guard let reason, let member else { throw .unreadable }
    link.directory.failed(member)
    return "leaving \(member): \(reason)"
  }

  /// A member that lacks an entry which the client has seen either lags, or has another log. Only
  /// the leader can tell which. A watch from an index that the client has never seen just waits.
  private func isPage(_ page: ChangePage, of era: Era, askedFrom index: LogIndex) async -> Bool {
    guard let contact = page.contact else { return self.era == era }
    let seen = link.directory.cluster.withFounding { founding in
      founding.note(contact.applied, in: era)
      return max(founding.highest, founding.formerHighest)
    }
    if contact.applied < index.previous, index.previous <= seen,
      contact.age.map({ $0 < followingLimit }) == true,
      let end = try? await within(attemptTimeout).confirmedIndex(), end < index.previous
    {
      return false
    }
    return self.era == era
  }

  func confirmedIndex() async throws(ClusterError) -> LogIndex {
    try await timed { () async throws(ClusterError) in try await self.link.confirmedIndex() }
  }
}

extension RemoteControlPlane: ChangeSource {
  /// Asks one member after the other, for as long as it takes: also while the group is away.
  public func changePage(from index: LogIndex) async throws(ClusterError) -> ChangePage {
    try await page(of: .everything, from: index, until: nil)
  }

  package func appliedPage(
    of interest: Interest, from index: LogIndex
  ) async throws(ClusterError) -> ChangePage {
    try await page(of: interest, from: index, until: link.time() + timeout)
  }

  private func page(
    of interest: Interest, from index: LogIndex, until deadline: ContinuousClock.Instant?
  ) async throws(ClusterError) -> ChangePage {
    var found = ChangePage(changes: [], through: .zero)
    try await followAnyMember(interest, from: index, in: era, until: deadline) { page in
      found = page
      return page.through < index
    }
    return found
  }

  package var era: Era { link.directory.cluster.era }

  package func watch(_ interest: Interest, from index: LogIndex, in era: Era) -> any PageReader {
    RemoteWatch(interest, from: index, in: era, at: self)
  }

  /// The failures in a row that an election can cause. Only more are worth a notice.
  private static var quietFailures: Int { 15 }

  /// Goes on at the next member from where the last one has stopped, until `handle` returns false.
  func followAnyMember(
    _ interest: Interest, from index: LogIndex, in era: Era,
    until deadline: ContinuousClock.Instant? = nil,
    eachPage handle: (ChangePage) async -> Bool
  ) async throws(ClusterError) {
    var next = index
    var (failures, refusals) = (0, 0)
    var goesOn = true
    while !link.directory.isClosed {
      let reason: String
      do throws(ClusterError) {
        reason = try await followWhileCurrent(interest, from: next, in: era) { page in
          refusals = 0
          if page.through >= next { failures = 0 }
          next = max(next, page.through.next)
          goesOn = await handle(page)
          return goesOn
        }
      } catch {
        guard goesOn else { return }
        try checkRetry(after: error, refusals: &refusals)
        reason = error.message
      }
      if let deadline, link.time() >= deadline { throw .unreachable(reason: reason) }
      failures += 1
      if failures > Self.quietFailures, failures.nonzeroBitCount == 1 {
        link.configuration.notice("a watch gets no changes, and keeps trying: \(reason)")
      }
      _ = await link.pause(before: failures)
      if Task.isCancelled { throw .cancelled }
    }
    throw .closed
  }

  /// Watches do not end by themselves, so waiting for room could take for ever.
  private func checkRetry(after error: ClusterError, refusals: inout Int) throws(ClusterError) {
    if case Refusals.tooManyWatchers = error {
      refusals += 1
      guard refusals < addresses.count else { throw error }
    } else if case .busy(.queueFull(let limit)) = error {
      refusals += 1
      guard refusals > Self.quietFailures else { return }
      throw Refusals.tooManyWatchers(
        "one client can have \(limit) watches and calls; watch a CachedControlPlane instead")
    } else if !error.isWorthAnother {
      throw error
    }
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
