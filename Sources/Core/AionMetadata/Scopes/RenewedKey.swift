import AionModel
import AionPlane
import Synchronization

/// The key of one call of `withKey`, while it is renewed.
///
/// All such keys that have one control plane and one TTL form a group, which one task renews in one
/// log entry. So a thousand scopes with a TTL of 10 s cost one write each 2.5 s.
final class RenewedKey: Sendable {
  private struct GroupName: Hashable {
    let plane: PlaneIdentity
    /// A member's own client also reaches the leader when that member does not lead.
    let isClient: Bool
    let ttl: Duration
  }

  private struct Group {
    var keys: [ObjectIdentifier: RenewedKey] = [:]
    let renewing: Task<Void, Never>
  }

  private static let groups = Mutex<[GroupName: Group]>([:])
  /// Keeps an entry far below the limit of a batch, also with the longest keys.
  private static let keysPerEntry = 4_096
  private static let parts = 8

  private let key: MetadataKey
  private let index: LogIndex
  private let plane: any CommandProposer
  private let ttl: Duration
  private let stop: @Sendable () -> Void
  private let loss = Mutex<ClusterError?>(nil)

  /// Nobody can tell where a control plane without an identity writes, so its keys share no entry.
  private var groupName: GroupName {
    let identity = plane.identity
    return GroupName(
      plane: identity == .hidden(nil) ? .hidden(ObjectIdentifier(self)) : identity,
      isClient: plane._parts.client != nil, ttl: ttl)
  }

  /// - Parameter stop: Called once if the key is lost.
  init(
    _ key: MetadataKey, index: LogIndex, ttl: Duration, on plane: any CommandProposer,
    stop: @escaping @Sendable () -> Void
  ) {
    self.key = key
    self.index = index
    self.plane = plane
    self.ttl = ttl
    self.stop = stop
    let name = groupName
    Self.groups.withLock { groups in
      if groups[name] == nil {
        groups[name] = Group(renewing: .detached { await Self.renew(name) })
      }
      groups[name]?.keys[ObjectIdentifier(self)] = self
    }
  }

  /// Ends the renewals.
  ///
  /// - Returns: Why the key was lost before, if it was.
  @discardableResult
  func end() -> ClusterError? {
    let name = groupName
    Self.groups.withLock { groups in
      groups[name]?.keys[ObjectIdentifier(self)] = nil
      if groups[name]?.keys.isEmpty == true { groups.removeValue(forKey: name)?.renewing.cancel() }
    }
    return loss.withLock { $0 }
  }

  private static func renew(_ name: GroupName) async {
    var next = ContinuousClock.now + name.ttl / 4
    while (try? await Task.sleep(until: next)) != nil {
      next = .now + name.ttl / 4
      let keys = groups.withLock { $0[name].map { Array($0.keys.values) } ?? [] }
      for start in stride(from: 0, to: keys.count, by: keysPerEntry) {
        if await renew(keys[start...].prefix(keysPerEntry), of: name) { continue }
        next = .now + min(name.ttl / 20, .milliseconds(250))
        break
      }
    }
  }

  /// One lost key refuses the whole batch. One read then finds all lost keys, so that the others
  /// wait for two writes, however many are lost. If further keys are lost meanwhile, the rest is
  /// renewed in parts, which go at the same time.
  ///
  /// - Returns: False in an outage.
  private static func renew(
    _ keys: ArraySlice<RenewedKey>, of name: GroupName, isRepeated: Bool = false
  ) async -> Bool {
    var open = groups.withLock { groups in
      keys.filter { groups[name]?.keys[ObjectIdentifier($0)] != nil }
    }
    guard let first = open.first else { return true }
    let commands = open.map {
      Command.renewMetadata($0.key.bytes, in: $0.key.database, expecting: $0.index)
    }
    do throws(ClusterError) {
      _ = try await first.plane.propose(CommandBatch(commands))
      return true
    } catch {
      guard !error.passes else { return false }
      guard open.count > 1, error != .closed else {
        for key in open { key.lose(to: error) }
        return true
      }
    }
    open = await withoutLost(open)
    guard isRepeated else { return await renew(open[...], of: name, isRepeated: true) }
    return await withTaskGroup(of: Bool.self) { [open] group in
      let size = max(1, (open.count + parts - 1) / parts)
      for start in stride(from: 0, to: open.count, by: size) {
        group.addTask { await renew(open[start...].prefix(size), of: name, isRepeated: true) }
      }
      return await group.reduce(true) { $0 && $1 }
    }
  }

  /// Ends the scopes of those keys that were deleted or replaced, and returns the others. If a read
  /// fails, the next renewal tells why.
  private static func withoutLost(_ keys: [RenewedKey]) async -> [RenewedKey] {
    var kept: [RenewedKey] = []
    for (database, own) in Dictionary(grouping: keys, by: \.key.database) {
      let entries = try? await own[0].plane.entriesOfOneState(
        at: own.map(\.key.bytes), in: database)
      let indexes = entries.map { Dictionary($0.map { ($0.key, $0.index) }) { $1 } }
      for key in own {
        guard let indexes, case let index = indexes[key.key.bytes] ?? .zero, index != key.index
        else {
          kept.append(key)
          continue
        }
        key.lose(to: Refusals.changedSince((key.key.words, key.index, index)))
      }
    }
    return kept
  }

  private func lose(to error: ClusterError) {
    loss.withLock { $0 = error == .closed ? error : Refusals.keyLost((key.words, error.message)) }
    end()
    stop()
  }
}

extension ClusterError {
  /// Whether a later renewal may succeed.
  fileprivate var passes: Bool {
    if case .diskFull = self { return true }
    return isTemporary || self == .cancelled
  }
}
