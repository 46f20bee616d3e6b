public import AionModel
public import AionPlane

extension CommandProposer {
  /// Stores a value, in place of any that the key has. To change a value, use `atomically`.
  ///
  /// A key with a TTL is deleted by an entry of the log, which the leader or the embedded store
  /// writes. It looks for due keys ten times a second, and needs no `run()` for that. A key that
  /// was put again meanwhile is not deleted for its former deadline.
  ///
  /// If a confirmed read, a transaction or an addition meets an overdue key, that key is deleted
  /// first. A listing or a count waits only for the keys that were due when it began. Calls on
  /// other keys never wait for expiry, and neither do backups and exports.
  ///
  /// While the disk is full, or the cluster has no majority, no deletion can be logged. A call that
  /// meets an overdue key then fails, and the key is deleted once writes work again. A full quota
  /// does not hold up expiry. The keys of a dropped database do not expire while it can still be
  /// restored; the overdue ones are deleted when it comes back.
  ///
  /// - Parameter ttl: The key is deleted this long after the put, whatever elections or restarts
  ///   come between. It is from 1 ms to 100 years. Without it the key is permanent, even if it had
  ///   an expiry.
  /// - Returns: The new index of the entry.
  /// - Throws: `Refusals.invalidValue`, `Refusals.overLimit`, `unknownDatabase`; as `propose`.
  @discardableResult
  public func put<Space: KeyspaceProtocol>(
    _ value: Space.Value, at key: Space.KeyArgument, in keyspace: Space, ttl: Duration? = nil
  ) async throws(ClusterError) -> LogIndex {
    let key = keyspace.storedKey(key)
    return try await putMetadata(
      key.bytes, value: StoredJSON.encode(value, at: key), in: key.database,
      expiry: KeyExpiry(after: ttl))
  }

  /// When a key expires; nil if it is permanent, or does not exist.
  public func expiry<Space: KeyspaceProtocol>(
    of key: Space.KeyArgument, in keyspace: Space
  ) async throws(ClusterError) -> KeyExpiry? {
    try await read(MetadataQuery(key: keyspace.storedKey(key))).entries.first?.expiry
  }

  /// Adds to an integer without reading it, so that no other addition conflicts with it.
  ///
  ///     try await store.add(1, to: client, in: requests, atMost: 100, ttl: .seconds(60))
  ///
  /// A key that does not exist counts as 0, and a key that reaches 0 is not deleted. Watchers get
  /// the new value, as after a put. When a client repeats its request, the store adds once. If you
  /// call `add` again after `outcomeUnknown`, it may add twice.
  ///
  /// - Parameters:
  ///   - least: Rejects a decrease that would end below it. An increase is always allowed.
  ///   - most: Rejects an increase that would end above it. A decrease is always allowed, so a
  ///     counter that is above a lowered limit can still shrink.
  ///   - ttl: Applies to a key without an expiry, whether or not it exists. Any other key keeps its
  ///     expiry. So if a rate limiter refunds a request after its window has ended, the refund
  ///     creates a counter without an expiry, and the next request gives it its TTL.
  /// - Returns: The sum.
  /// - Throws: `Refusals.boundPassed`; `Refusals.overflow` for a sum beyond 64 bits;
  ///   `Refusals.invalidValue` if the value is not an integer; as `propose`.
  @discardableResult
  public func add<Space: KeyspaceProtocol>(
    _ amount: Int, to key: Space.KeyArgument, in keyspace: Space, atLeast least: Int? = nil,
    atMost most: Int? = nil, ttl: Duration? = nil
  ) async throws(ClusterError) -> Int where Space.Value == Int {
    let applied = try await propose(
      keyspace.addition(of: amount, to: key, atLeast: least, atMost: most, ttl: ttl))
    guard let sum = applied.outcomes.first?.sum else { throw .lacking("the sum") }
    return sum
  }

  /// Removes a key with its value.
  ///
  /// - Returns: Whether there was one.
  @discardableResult
  public func delete<Space: KeyspaceProtocol>(
    _ key: Space.KeyArgument, from keyspace: Space
  ) async throws(ClusterError) -> Bool {
    let key = keyspace.storedKey(key)
    return try await deleteMetadata(key.bytes, in: key.database)
  }

  /// All entries in the order of their keys, for a loop that need not hold them all in memory.
  ///
  ///     for try await (name, tenant) in store.list(tenants) { … }
  ///
  /// The entries come from one state. With a store in your own process, the iterator holds that
  /// state for as long as you use it.
  ///
  /// A `RemoteControlPlane` fetches 1 MiB at a time, and a member keeps the state for it. If that
  /// state is lost, the listing continues in the present state, provided that none of the remaining
  /// keys was added, changed or removed. Otherwise it throws `Refusals.listingChanged`; list again.
  /// A member keeps the states of listings, and of transactions that only read, within these
  /// limits:
  ///
  /// - It drops a state after 10 s without a read. This iterator renews its state, so your loop may
  ///   take any time.
  /// - It keeps states for 4,096 readers, and 128 MiB for all of them. Beyond that, it first drops
  ///   the states of finished listings, and then those of the client that has the most. Callers
  ///   with the same credential and IP address count as one client.
  ///
  /// A kept state shares its memory with the present state, so it costs nothing until keys change.
  /// For each key that has changed since, however often, it costs the old value and up to 3 KiB.
  public func list<Space: KeyspaceProtocol>(
    _ keyspace: Space
  ) -> some AsyncSequence<(key: Space.Key, value: Space.Value), ClusterError> & Sendable {
    KeyspaceListing(of: keyspace, on: self)
  }
}
