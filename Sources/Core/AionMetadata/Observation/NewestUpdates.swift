import AionCatalog
import AionModel
import Synchronization

/// Follows entries in a task of its own, and gives its reader all that has happened since its last
/// look as one update. So a slow reader neither works through old states nor falls behind the
/// changes that are kept. The task ends with the last reference.
final class NewestUpdates: Sendable {
  private struct State {
    /// Nil until the first listing.
    var newest: MetadataCopy?
    /// The index of `newest`.
    var reached = LogIndex.zero
    /// What the reader has.
    var given: MetadataCopy?
    var end: ClusterError?
  }

  private final class Shared: Sendable {
    let state = Mutex(State())
  }

  private let shared = Shared()
  /// Has an element whenever the state may have changed.
  private let signals: AsyncStream<Void>
  private let following: Task<Void, Never>

  init(of follower: MetadataFollower, in database: DatabaseID) {
    let (signals, sender) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    self.signals = signals
    following = Task.detached { [shared] in
      var follower = follower
      var copy = MetadataCopy(in: database)
      do throws(ClusterError) {
        while true {
          copy.apply(try await follower.next())
          shared.state.withLock { [copy, reached = follower.reached] state in
            state.newest = copy
            state.reached = reached ?? .zero
          }
          sender.yield()
        }
      } catch {
        shared.state.withLock { $0.end = error }
        sender.finish()
      }
    }
  }

  deinit { following.cancel() }

  /// - Throws: As `MetadataFollower.next`, after the last update.
  func next() async throws(ClusterError) -> MetadataFollower.Update {
    var signals = signals.makeAsyncIterator()
    while !Task.isCancelled {
      let state = shared.state.withLock { state in
        defer { state.given = state.newest }
        return state
      }
      if let newest = state.newest {
        guard let given = state.given else { return .all(newest.entries) }
        let edits = newest.edits(since: given)
        if !edits.isEmpty { return .edits(edits, at: state.reached) }
      }
      if let end = state.end { throw end }
      await signals.next()
    }
    throw .cancelled
  }
}
