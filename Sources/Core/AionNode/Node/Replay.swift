import AionCatalog
import AionLog
import AionModel
import AionRaft
import AionWire

/// The state machine while a directory is opened: the newest snapshot, and the entries after it
/// that the log passes to `apply`.
final class Replay<Directory: LogDirectory, Machine: StateMachine>: LogReplay {
  let window: ByteCount
  private let knownLevel: FeatureLevel
  private let observer: OpeningObserver?
  private let decoding: SnapshotDecoding<Machine.View>
  private let founders: [ReplicaID]

  private var store: SnapshotStore<Directory>?
  private var snapshot: SnapshotMetadata
  /// Nil until it is needed.
  private var machine: Machine?
  /// The last applied entry, and the membership there.
  private(set) var origin: SnapshotMetadata
  /// The membership changes among the applied entries, oldest first.
  private(set) var membershipChanges: [ConfigurationChange] = []
  /// The encoded size of the applied commands.
  private(set) var size = ByteCount.zero
  /// When the snapshot was written or the last applied entry was proposed, whichever is later; the
  /// epoch if neither is known.
  var time: WallTime { max(snapshotTime, entryTime) }
  private var snapshotTime = WallTime.epoch
  private var entryTime = WallTime.epoch
  /// Why this replay has ended the opening.
  private(set) var fault: NodeFault?

  /// - Parameter founders: The first members of a group without a snapshot, unless the directory
  ///   names them.
  init(
    founders: [ReplicaID], options: NodeOptions, observer: OpeningObserver?,
    decoding: @escaping SnapshotDecoding<Machine.View> = Machine.decode(at:next:)
  ) {
    self.decoding = decoding
    window = options.replayWindow
    knownLevel = options.knownLevel
    self.founders = founders
    self.observer = observer
    snapshot = SnapshotMetadata(position: .zero, membership: Membership(voters: founders))
    origin = snapshot
  }

  func begin(
    after snapshot: SnapshotDescription?, in store: SnapshotStore<Directory>, group: GroupRecord?
  ) {
    self.store = store
    let founders = Membership(voters: group?.founders ?? founders)
    self.snapshot =
      snapshot?.metadata ?? SnapshotMetadata(position: .zero, membership: founders)
    origin = self.snapshot
    machine = nil
    membershipChanges = []
    size = .zero
    (snapshotTime, entryTime) = (snapshot?.createdAt ?? .epoch, .epoch)
  }

  func apply(_ entries: ArraySlice<Entry>) throws(LogFault) {
    do throws(NodeFault) {
      var machine = try takeMachine()
      for entry in entries { try apply(entry, to: &machine) }
      self.machine = machine
      entryTime = entries.last { $0.proposedAt != .epoch }?.proposedAt ?? entryTime
    } catch {
      throw end(with: error)
    }
  }

  func advanced(to progress: LogProgress) throws(LogFault) {
    try observe(.replaying(progress))
  }

  /// The state after all applied entries.
  func takeMachine() throws(NodeFault) -> Machine {
    if let machine = machine.take() { return machine }
    let index = snapshot.position.index
    guard index > .zero, let store else { return Machine() }
    try NodeFault.wrapping { () throws(LogFault) in try observe(.readingSnapshot(index)) }
    let file = try NodeFault.wrapping { () throws(LogFault) in try store.read(at: index) }
    return Machine(try Machine.read(file, decoding: decoding))
  }

  @_specialize(kind:partial,where Machine == ClusterState)
  private func apply(_ entry: Entry, to machine: inout Machine) throws(NodeFault) {
    switch entry.payload {
    case .command(let encoded):
      size += ByteCount(encoded.count)
      do throws(WireError) {
        // No caller waits for the outcome any more.
        _ = machine.apply(try Machine.decode(encoded, knowing: knownLevel), at: entry.index)
      } catch {
        throw .undecodableCommand(at: entry.index, error)
      }
    case .configuration(let change):
      membershipChanges.append(change)
      // An impossible change has no effect, on all members alike.
      if let changed = try? origin.membership.applying(change) { origin.membership = changed }
      machine.advance(to: entry.index)
    case .empty: machine.advance(to: entry.index)
    }
    origin.position = entry.position
  }

  private func observe(_ stage: OpeningStage) throws(LogFault) {
    guard let observer, !observer(stage) else { return }
    throw end(with: .cancelled)
  }

  /// - Returns: The fault that ends the opening of the log.
  func end(with fault: NodeFault) -> LogFault {
    self.fault = fault
    if case .log(let cause) = fault { return cause }
    return LogFault.cancelled
  }
}
