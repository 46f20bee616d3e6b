package import AionCatalog
import AionCluster
package import AionLog
package import AionModel
import AionNode
package import AionRaft
package import AionWire

/// The state after each committed entry, beginning with the newest snapshot before a moment.
package struct StateReplay {
  package private(set) var state: ClusterState
  /// The damaged snapshots that were skipped.
  package private(set) var damage: [String] = []
  private var names = NodeNames()

  /// The last entry that the state includes.
  package var applied: LogIndex { state.snapshot.applied }

  /// Nil if the directory has no state at or before that moment.
  package init?(of data: DataDirectory, upTo moment: Moment) throws(LogFault) {
    var damage: [String] = []
    let first = try Self.base(of: data)
    let store = try data.snapshots()
    for index in try (store?.indexes() ?? []).reversed() {
      guard let store, first.map({ $0 <= index }) ?? true else { continue }
      do throws(NodeFault) {
        guard try Self.isBefore(moment, index, store) else { continue }
        state = ClusterState(try ClusterSnapshot(reading: index, from: store))
        self.damage = damage
        return
      } catch {
        damage.append(error.description)
      }
    }
    guard first == .zero else { return nil }
    state = ClusterState(ClusterSnapshot())
    self.damage = damage
  }

  /// Begins with the oldest state from which the log continues.
  ///
  /// - Throws: `UnknownState` if there is none.
  package init(oldestOf data: DataDirectory) throws {
    let base = try Self.base(of: data)
    let snapshots = try data.snapshots()?.indexes() ?? []
    let candidates = (base == .zero ? [.zero] : []) + snapshots.filter { $0 >= base ?? .zero }
    for index in candidates {
      guard let found = try StateReplay(of: data, upTo: .index(index)) else { continue }
      self = found
      return
    }
    throw UnknownState(
      reason:
        "the log does not begin at its first entry, and there is no snapshot that holds before it")
  }

  /// As `init(oldestOf:)`, for a reader that skips nothing. Where the log has begun again after a
  /// snapshot, older entries do not connect.
  static func connected(in data: DataDirectory) throws -> StateReplay {
    let restart = try data.files.segmentFiles().compactMap(\.header)
      .last { $0.startsOver && !$0.followsSkip }
    return try restart.flatMap { StateReplay(of: data, including: $0.base.index) }
      ?? StateReplay(oldestOf: data)
  }

  /// Begins with the oldest intact snapshot that includes the entry `index`; nil if there is none.
  init?(of data: DataDirectory, including index: LogIndex) {
    let store = try? data.snapshots()
    for candidate in (try? store?.indexes()) ?? [] where candidate >= index {
      guard let store, let snapshot = try? ClusterSnapshot(reading: candidate, from: store) else {
        continue
      }
      state = ClusterState(snapshot)
      return
    }
    guard let spare = StateReplay(spareOf: data), spare.applied >= index else { return nil }
    self = spare
  }

  /// Begins with the spare snapshot; nil if there is no intact one from at or before that moment.
  init?(spareOf data: DataDirectory, upTo moment: Moment = .index(LogIndex(.max))) {
    guard let reader = try? data.spare.read() else { return nil }
    let isEarlier =
      switch moment {
      case .index(let wanted): reader.description.metadata.position.index <= wanted
      case .time(let time): reader.description.createdAt <= time
      }
    guard isEarlier, let snapshot = try? ClusterState.read(reader) else { return nil }
    state = ClusterState(snapshot)
  }

  /// The index before the first entry of the log; nil if there is no log.
  private static func base(of data: DataDirectory) throws(LogFault) -> LogIndex? {
    do throws(FileError) {
      return try data.files.segmentFiles().lazy.compactMap(\.header?.base.index).first
    } catch {
      throw .file(error)
    }
  }

  private static func isBefore(
    _ moment: Moment, _ index: LogIndex, _ store: SnapshotStore<ScratchDirectory>
  ) throws(NodeFault) -> Bool {
    switch moment {
    case .index(let wanted): return index <= wanted
    case .time(let time):
      do throws(LogFault) {
        return try store.read(at: index).description.createdAt <= time
      } catch {
        throw .log(error)
      }
    }
  }

  /// Applies the next committed entry.
  ///
  /// - Returns: The outcome; nil for an entry without commands.
  /// - Throws: The reason why the entry is unreadable. The state is then unknown.
  package mutating func apply(_ entry: Entry) throws(WireError) -> (CommandBatch, BatchOutcome)? {
    guard let batch = try batch(of: entry) else { return nil }
    return (batch, apply(batch, of: entry))
  }

  /// As `apply`.
  ///
  /// - Throws: `UnknownState` for a command that cannot be read.
  package mutating func applyReadable(
    _ entry: Entry
  ) throws(UnknownState) -> (CommandBatch, BatchOutcome)? {
    guard let batch = try readable(entry) else { return nil }
    return (batch, apply(batch, of: entry))
  }

  /// The batch of the next entry, which the caller then applies. An entry without commands is
  /// applied here.
  mutating func readable(_ entry: Entry) throws(UnknownState) -> CommandBatch? {
    do throws(WireError) { return try batch(of: entry) } catch {
      throw UnknownState(
        reason:
          "the command at index \(entry.index) cannot be read (\(error)); use the newer release "
          + "that wrote it")
    }
  }

  mutating func apply(_ batch: CommandBatch, of entry: Entry) -> BatchOutcome {
    state.apply(batch, at: entry.index)
  }

  private mutating func batch(of entry: Entry) throws(WireError) -> CommandBatch? {
    guard case .command(let bytes) = entry.payload else {
      state.advance(to: entry.index)
      return nil
    }
    return try CommandBatch(decoding: bytes, names: &names)
  }
}
