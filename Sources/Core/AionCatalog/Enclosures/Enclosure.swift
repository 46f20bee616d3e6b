package import AionModel

/// The transactions and holds inside which a task runs.
///
/// The closure of `atomically` and the body of `whileHolding` can still reach their control plane,
/// also in a function that knows nothing of them. So the task carries them along, and each control
/// plane asks here before it reads or writes. For example, `plane.put` is refused in a transaction,
/// and gets a condition on the owner's key in a hold. Other control planes are not concerned.
package struct Enclosure: Sendable {
  /// Nil outside all transactions and holds.
  @TaskLocal package static var current: Enclosure?

  private var transactions: [(plane: ObjectIdentifier, transaction: any EnclosingTransaction)] = []
  /// The outermost first.
  private var holds: [(plane: ObjectIdentifier, fence: Fence)] = []

  package init() {}

  /// - Parameter plane: An `identity`.
  package func adding(_ transaction: any EnclosingTransaction, on plane: ObjectIdentifier) -> Self {
    var inner = self
    // A task that outlives a closure may begin the next transaction, and so on for ever.
    inner.transactions.removeAll { !$0.transaction.isOpen }
    inner.transactions.append((plane, transaction))
    return inner
  }

  package func adding(_ fence: Fence, on plane: ObjectIdentifier) -> Self {
    var inner = self
    inner.holds.append((plane, fence))
    return inner
  }

  package func withoutTransactions(on plane: ObjectIdentifier) -> Self {
    var outer = self
    outer.transactions.removeAll { $0.plane == plane }
    return outer
  }

  package func withoutHolds(on plane: ObjectIdentifier) -> Self {
    var outer = self
    outer.holds.removeAll { $0.plane == plane }
    return outer
  }

  package func transaction(on plane: ObjectIdentifier) -> (any EnclosingTransaction)? {
    transactions.last { $0.plane == plane && $0.transaction.isOpen }?.transaction
  }

  package func fences(on plane: ObjectIdentifier) -> [Fence] {
    holds.filter { $0.plane == plane }.map(\.fence)
  }

  /// Runs the library's own work, which no transaction or hold of its caller concerns.
  nonisolated(nonsending) package static func leaving<Answer>(
    _ work: nonisolated(nonsending) () async throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    try await $current.withValue(nil) { () -> Result<Answer, ClusterError> in
      do throws(ClusterError) { return .success(try await work()) } catch { return .failure(error) }
    }.get()
  }
}

/// A control plane that shares its connections to a group with others.
package protocol ConnectionSharer {
  /// The same for all of them.
  var connections: ObjectIdentifier { get }
}

extension CommandProposer {
  /// The same for all control planes that lead to one log by one way, however they are wrapped. Nil
  /// for a value that does not name its `wrappedPlane`.
  package var identity: ObjectIdentifier? {
    if let wrappedPlane { return wrappedPlane.identity }
    if let client = self as? any ConnectionSharer { return client.connections }
    if let plane = self as? any InMemoryPlane { return ObjectIdentifier(plane.log) }
    return Self.self is AnyClass ? ObjectIdentifier(self as AnyObject) : nil
  }

  /// The transaction on this control plane whose closure is running, and has led to this call.
  @inline(__always)
  package var enclosingTransaction: (any EnclosingTransaction)? {
    guard let enclosure = Enclosure.current, let identity else { return nil }
    return enclosure.transaction(on: identity)
  }

  /// Every control plane that has a log, or a connection to one, passes its writes through here.
  ///
  /// - Returns: What to write in place of the batch; nil outside a hold.
  /// - Throws: `Refusals.writeInTransaction`.
  @inline(never)
  package func fence(_ batch: CommandBatch) throws(ClusterError) -> FencedBatch? {
    guard let enclosure = Enclosure.current, !batch.isOfLibrary, let identity else { return nil }
    try enclosure.transaction(on: identity)?.refuse(batch.refusalInTransaction)
    let fences = enclosure.fences(on: identity)
    return fences.isEmpty ? nil : FencedBatch(batch, by: fences)
  }
}

extension CommandBatch {
  /// Whether it only opens or closes a session, settles a write, or raises the feature level.
  fileprivate var isOfLibrary: Bool {
    commands.allSatisfy { if case .raiseFeatureLevel = $0 { true } else { $0.isOfSession } }
  }
}
