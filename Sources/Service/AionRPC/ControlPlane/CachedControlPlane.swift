public import AionModel
public import AionPlane
import AionWire

/// A control plane with a local copy of the state, which follows the group: it answers reads and
/// resolves keys from memory, at a known version, and sends writes to the group.
///
///     let plane = try await CachedControlPlane.start(remote)
///     let leader = try await plane.resolveWriteShard(of: orders, key: key)   // nanoseconds
///     try await plane.waitFor(version: seenElsewhere)                        // read your writes
///
/// A read sees the changes that have arrived so far. A write through this plane returns once the
/// copy includes it. To see every acknowledged write of all clients, call `synchronize()` first.
/// After a write without an outcome, the awaited reads that it could affect wait for that outcome.
/// When the connection is lost, reads go on, `staleness` grows, and the copy catches up later; if
/// it missed too much, it fetches the complete state again. So it does if the group was restored or
/// bootstrapped again, and only then can its versions go back.
///
/// While the complete state is fetched, the timeout limits each pause in the bytes, and not the
/// whole transfer, so a slow link can carry a state of any size. The members must still have the
/// changes that were made during the transfer.
public final class CachedControlPlane: ControlPlane, ClusterCatalog, TxnCoordinator,
  CommandProposer, ChangeSource
{
  /// Counts of the cache's work since it was started.
  public struct Activity: Hashable, Sendable {
    /// Complete states that were fetched, the first one included.
    public var snapshots = 0
    /// Changes that were applied to the local copy.
    public var changes = 0
    /// How often the connection was lost, or a member refused to be followed.
    package var interruptions = 0
    /// Changes with another result here than on the member. After each the complete state is
    /// fetched again. There should never be one.
    package var divergences = 0
  }

  /// Where writes go.
  public let remote: RemoteControlPlane
  let mirror: Mirror
  let unsettled = UnsettledWrites()
  private let following: Task<Void, Never>

  private init(_ remote: RemoteControlPlane, from state: ClusterSnapshot, in era: Era) {
    let mirror = Mirror(state, in: era, now: remote.link.time)
    remote.link.directory.cluster.withFounding { $0.note(state.applied, in: era) }
    self.remote = remote
    self.mirror = mirror
    following = Enclosure.$current.withValue(nil) { [unsettled] in
      Task { await MirrorUpdater(remote: remote, mirror: mirror, unsettled: unsettled).run() }
    }
  }

  deinit { following.cancel() }

  /// Fetches the complete state, and follows the changes from then on.
  ///
  /// - Throws: `unreachable`, or another reason why the first state cannot be fetched.
  public static func start(
    _ remote: RemoteControlPlane
  ) async throws(ClusterError) -> CachedControlPlane {
    while true {
      let era = remote.era
      let state = try await remote.snapshot()
      if remote.era == era { return CachedControlPlane(remote, from: state, in: era) }
    }
  }

  /// Starts from the result of `saved()`, without waiting for the group, and catches up when that
  /// answers. `remote` must be of the same cluster.
  ///
  /// - Throws: `Refusals.invalidArgument` if the bytes are damaged.
  public static func start(
    _ remote: RemoteControlPlane, from saved: [UInt8]
  ) throws(ClusterError) -> CachedControlPlane {
    guard let saved = try? SavedCache(decoding: saved) else {
      throw Refusals.invalidArgument("the saved cache is damaged; start without it")
    }
    let era = remote.link.directory.cluster.withFounding { founding in
      if let marks = saved.founding { founding.learn(marks) }
      return founding.isOwn(saved.founding) ? founding.era : founding.era.previous
    }
    return CachedControlPlane(remote, from: saved.state, in: era)
  }

  /// The local copy as bytes, from which a later process can start. It has the hashes of
  /// passwords, if this client may read them.
  public func saved() -> [UInt8] {
    // In this order, so that an old copy never gets the marks of a new group.
    let (era, state) = (mirror.era, mirror.snapshot)
    let known = remote.link.directory.cluster.founding
    let marks = known.era == era ? known.marks : FoundingMarks([], isFormed: true)
    return SavedCache(state: state, founding: marks).encoded()
  }

  /// Stops following; reads go on from the local copy.
  public func close() {
    following.cancel()
    mirror.close()
  }

  func untilClosed() async {
    _ = await FirstOf.wait(atMost: nil) { [following] in await following.value }
  }
}

// MARK: - Reading

extension CachedControlPlane {
  /// The local copy at its current version, unaffected by later changes.
  /// A call inside `atomically` fails that transaction, because its commit could not check it.
  public func snapshot() -> ClusterSnapshot {
    try? refuseInTransaction("snapshot()")
    return mirror.snapshot
  }

  /// Runs `body` on the local copy, without a request to the group. It does not wait for a write
  /// that has ended without an outcome, also if it is called through a protocol.
  public func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer {
    try refuseInTransaction("read { … }")
    return try body(mirror.snapshot)
  }

  /// The changes that the local copy has applied. It keeps the last 16,384 commands or 4 MiB, and
  /// none from before it has last fetched the complete state.
  public func changePage(from index: LogIndex) async throws(ClusterError) -> ChangePage {
    try await feed.page(from: index)
  }

  package var feed: ChangeFeed { mirror.feed }

  /// The newest log index that the local copy includes.
  public var applied: LogIndex { mirror.snapshot.applied }

  /// The time since the last contact with a member that hears its leader; one comes about every
  /// second. Once a member has been cut off for two `attemptTimeout`s (three seconds at least), all
  /// of that time counts, and the cache follows another one.
  public var staleness: Duration { .now - mirror.lastContact }

  /// Counts since the cache was started.
  public var activity: Activity { mirror.activity }

  /// Waits until everything up to `index` is here.
  ///
  /// - Parameter timeout: How long at most; nil: as long as a call to the group may take.
  /// - Throws: `unreachable` when it does not come in time, `cancelled`, `closed`.
  public func waitFor(
    _ index: LogIndex, within timeout: Duration? = nil
  ) async throws(ClusterError) {
    let clock = timeout.map { self.remote.within($0) } ?? self.remote
    try await clock.timed { () async throws(ClusterError) in
      try await self.mirror.wait(for: index, in: self.remote.era)
    }
  }

  /// Waits until this version of the catalog is here.
  public func waitFor(version: CatalogVersion) async throws(ClusterError) {
    try await waitFor(version.index)
  }

  /// Waits until this placement epoch is here.
  public func waitFor(epoch: PlacementEpoch) async throws(ClusterError) {
    try await waitFor(epoch.index)
  }

  /// Waits until the copy includes every write that was acknowledged to any client before, and
  /// each write of this client that has ended without an outcome, unless that can never apply.
  ///
  /// - Returns: Up to where that was.
  @discardableResult
  public func synchronize() async throws(ClusterError) -> LogIndex {
    try await mirror.settleAndCatchUp(with: remote)
  }
}

// MARK: - Writing

extension CachedControlPlane {
  /// The wall clock of this machine.
  public var now: WallTime { remote.now }

  /// Proposes, and returns once the change is here too. When it does not come here in time, or the
  /// task is cancelled, the write is made all the same, and the reads that it affects wait for it.
  public func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    let applied: Applied
    do throws(ClusterError) { applied = try await remote.outcome(of: batch) } catch {
      if error.leavesChangeOpen { noteAbandoned(batch) }
      throw error.forCaller
    }
    do { try await waitFor(applied.index) } catch { noteAbandoned(batch) }
    return applied
  }
}

/// aion.v1.SavedCache (Docs/schema/aion/v1/leadership.proto)
private struct SavedCache: WireMessage {
  let state: ClusterSnapshot
  /// Without any incarnation if the state is of a group that the client had left.
  private(set) var founding: FoundingMarks?

  init(state: ClusterSnapshot, founding: FoundingMarks?) {
    self.state = state
    self.founding = founding
  }

  func encode(into writer: inout WireWriter) {
    var (encoder, chunk) = (SnapshotEncoder(state), WireWriter())
    while encoder.fill(&chunk, upTo: 1 << 18) { writer.alwaysBytes(1, chunk.take()) }
    writer.varint(2, state.applied.rawValue)
    writer.string(3, "\(state.digest)")
    if let founding { writer.message(4) { founding.encode(into: &$0) } }
  }

  init(from reader: inout WireReader) throws(WireError) {
    let fields = MessageFields(reader)
    var decoder = SnapshotDecoder()
    while let field = try reader.next() {
      if field.number == 1 { try decoder.read(reader.bytes(field)) } else { try reader.skip(field) }
    }
    state = try decoder.finish(appliedThrough: LogIndex(try fields.number(2)))
    guard try fields.text(3) == "\(state.digest)" else { throw reader.missing(3) }
    if var marks = try fields.messages(4).last { founding = try FoundingMarks(from: &marks) }
  }
}
