public import AionCatalog
public import AionModel

extension CommandProposer {
  /// Keeps a key while `body` runs, and deletes it at the end. If the process dies, the store
  /// deletes the key after the TTL.
  ///
  ///     try await plane.withKey("10.0.0.7:8080", at: name, in: workers) {
  ///       try await serve()
  ///     }
  ///
  /// It replaces any value that the key has, and renews the key four times in a TTL. Renewals wake
  /// no watcher. An outage of the group does not end the scope, however long it lasts, because each
  /// new leader counts the TTL from the start. So this is no lock; `whileHolding` is one.
  ///
  /// If a renewal finds the key gone or replaced, `body` is cancelled. The call never deletes a
  /// value that another has put.
  ///
  /// - Parameter ttl: How long the key outlasts its last renewal, from 100 ms to a day.
  /// - Throws: `Refusals.keyLost`, once `body` has ended; the error of `body`; `closed`; as `put`.
  @discardableResult
  public func withKey<Space: KeyspaceProtocol, Answer: Sendable>(
    _ value: Space.Value, at key: Space.KeyArgument, in keyspace: Space,
    ttl: Duration = .seconds(10), _ body: @escaping @Sendable () async throws -> Answer
  ) async throws -> Answer {
    let key = keyspace.storedKey(key)
    return try await withKey(key, value: StoredJSON.encode(value, at: key), ttl: ttl, body)
  }

  /// The same for a value of any bytes.
  package func withKey<Answer: Sendable>(
    _ key: MetadataKey, value: [UInt8], ttl: Duration,
    _ body: @escaping @Sendable () async throws -> Answer
  ) async throws -> Answer {
    try ttl.checkAsTTL(of: "a scope")
    let index = try await putMetadata(
      key.bytes, value: value, in: key.database, expiry: .unlessRenewed(within: ttl))
    // No child task: if the caller is cancelled, the renewals must go on until the body has ended.
    let running = Task { try await body() }
    let scope = RenewedKey(key, index: index, ttl: ttl, on: self) { running.cancel() }
    let outcome = await withTaskCancellationHandler {
      await running.result
    } onCancel: {
      running.cancel()
    }
    if let loss = scope.end() { throw loss }
    await cleanUp(within: ttl) {
      try await self.deleteMetadata(key.bytes, in: key.database, expecting: index)
    }
    return try outcome.get()
  }
}

/// Deletes the keys of a scope or a hold, also in a cancelled task. If that fails or takes about a
/// TTL, they are left to expire.
func cleanUp(within ttl: Duration, _ deletion: @escaping @Sendable () async throws -> Void) async {
  let deleting = Enclosure.$current.withValue(nil) { Task { try await deletion() } }
  let limit = Task {
    try await Task.sleep(for: min(max(ttl, .seconds(1)), .seconds(60)))
    deleting.cancel()
  }
  _ = await deleting.result
  limit.cancel()
}

extension Duration {
  func checkAsTTL(of owner: String) throws(ClusterError) {
    guard self >= .milliseconds(100), self <= .seconds(86_400) else {
      throw Refusals.invalidArgument("the TTL of \(owner) is 100 ms to a day, not \(self)")
    }
  }
}

extension Refusals {
  /// The key of `withKey` has expired, or somebody has deleted or replaced it.
  public static let keyLost = NamedRefusal("ZA146") { (loss: (key: String, reason: String)) in
    "the scope has lost \(loss.key), and its body was cancelled; put the key again to go on. "
      + "The renewal was refused: \(loss.reason)"
  }
}
