import AionCatalog
import AionModel
import Synchronization

/// The key of one call of `withKey`, while it is renewed.
///
/// All such keys that have one control plane and one TTL form a group, which one task renews in one
/// log entry. So a thousand scopes with a TTL of 10 s cost one write each 2.5 s.
final class RenewedKey: Sendable {
  private struct GroupName: Hashable {
    let plane: PlaneIdentity
    let ttl: Duration
  }

  private struct Group {
    var keys: [ObjectIdentifier: RenewedKey] = [:]
    let renewing: Task<Void, Never>
  }

  private static let groups = Mutex<[GroupName: Group]>([:])
  /// Keeps an entry far below the limit of a batch, also with the longest keys.
  private static let keysPerEntry = 4_096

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
      plane: identity == .hidden(nil) ? .hidden(ObjectIdentifier(self)) : identity, ttl: ttl)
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

  /// One lost key refuses the whole batch, so a refused batch is tried again in halves.
  ///
  /// - Returns: False in an outage.
  private static func renew(_ keys: ArraySlice<RenewedKey>, of name: GroupName) async -> Bool {
    let open = groups.withLock { groups in
      keys.filter { groups[name]?.keys[ObjectIdentifier($0)] != nil }
    }
    guard let first = open.first else { return true }
    let commands = open.map {
      Command.renewMetadata($0.key.bytes, in: $0.key.database, expecting: $0.index)
    }
    do throws(ClusterError) { _ = try await first.plane.propose(CommandBatch(commands)) } catch {
      guard !error.passes else { return false }
      guard open.count == 1 else {
        guard await renew(open[..<(open.count / 2)], of: name) else { return false }
        return await renew(open[(open.count / 2)...], of: name)
      }
      let reason = error == .closed ? error : Refusals.keyLost((first.key.words, error.message))
      first.loss.withLock { $0 = reason }
      first.end()
      first.stop()
    }
    return true
  }
}

extension ClusterError {
  /// Whether a later renewal may succeed.
  fileprivate var passes: Bool {
    if case .busy = self { return true }
    if case .diskFull = self { return true }
    return isOutage || self == .cancelled
  }
}
