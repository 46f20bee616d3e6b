public import AionModel
import AionPlane

extension AtomicEdit {
  /// When a key expires; nil if it is permanent, or does not exist. A TTL that this transaction has
  /// given has no `deadline` yet. The commit checks that the key has not changed.
  nonisolated(nonsending) public func expiry<Space: KeyspaceProtocol>(
    of key: Space.KeyArgument, in keyspace: Space
  ) async throws(ClusterError) -> KeyExpiry? {
    let key = keyspace.storedKey(key)
    let own = try step { draft throws(ClusterError) in
      try draft.requireReadable(key.database)
      return draft.ownExpiry(of: key)
    }
    guard own.keepsStored else { return own.expiry }
    let answer = try await read(.key(key))
    let stored = answer.page.entries.first
    return stored?.expiry ?? (stored == nil || answer.level >= .expiresCounters ? own.expiry : nil)
  }

  /// As `put`, and the key is deleted at this time, by the clocks of the store. With nil, it stays.
  ///
  ///     let deadline = try await edit.expiry(of: old, in: logins)?.deadline
  ///     try edit.put(login, at: new, in: logins, deadline: deadline)
  public func put<Space: KeyspaceProtocol>(
    _ value: Space.Value, at key: Space.KeyArgument, in keyspace: Space, deadline: WallTime?
  ) throws(ClusterError) {
    try put(
      value, at: keyspace.storedKey(key), in: keyspace._untyped, expiry: deadline.map { .at($0) })
  }
}

extension TransactionDraft {
  /// What the transaction's writes do to the expiry of a key.
  ///
  /// - Returns: With `keepsStored`, the expiry applies only if the stored key has none.
  fileprivate func ownExpiry(of key: MetadataKey) -> (expiry: KeyExpiry?, keepsStored: Bool) {
    guard writes.value(of: key) != nil || !keysWithAdditions(in: MetadataRange(only: key)).isEmpty
    else { return (nil, true) }
    var added: KeyExpiry?
    for command in commands.reversed() {
      guard case .writes(let write) = command.keys, write.span.range.contains(key) else { continue }
      switch write {
      case .put, .delete, .deleteAll, .deleteRange: return (added, false)
      case .putExpiring(_, _, _, let expiry?): return (expiry, false)
      case .add(let addition): added = addition.expiry ?? added
      case .putExpiring, .renew, .expire: break
      }
    }
    return (added, true)
  }
}
