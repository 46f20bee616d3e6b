package import AionModel

/// The transactions and holds inside which a task runs, and the author that it has named.
///
/// The closure of `atomically` and the body of `whileHolding` can still reach their control plane,
/// also in a function that knows nothing of them. So the task carries them along, and each control
/// plane asks here before it reads or writes. For example, `plane.put` is refused in a transaction,
/// and gets a condition on the owner's key in a hold. Other control planes are not concerned.
package struct Enclosure: Sendable {
  /// Nil outside all transactions and holds.
  @TaskLocal package static var current: Enclosure?

  private var transactions: [(plane: PlaneIdentity, transaction: any EnclosingTransaction)] = []
  /// The outermost first.
  private var holds: [(plane: PlaneIdentity, fence: Fence)] = []

  /// The outermost first.
  private var origins: [(plane: PlaneIdentity, origin: ChangeOrigin)] = []

  package init() {}

  package func adding(_ transaction: any EnclosingTransaction, on plane: PlaneIdentity) -> Self {
    var inner = self
    // A task that outlives a closure may begin the next transaction, and so on for ever.
    inner.transactions.removeAll { !$0.transaction.isOpen }
    inner.transactions.append((plane, transaction))
    return inner
  }

  package func adding(_ fence: Fence, on plane: PlaneIdentity) -> Self {
    var inner = self
    inner.holds.append((plane, fence))
    return inner
  }

  func adding(_ origin: ChangeOrigin, on plane: PlaneIdentity) -> Self {
    var inner = self
    inner.origins.append((plane, origin.completed(by: self.origin(on: plane))))
    return inner
  }

  fileprivate func origin(on plane: PlaneIdentity) -> ChangeOrigin? {
    origins.last { $0.plane.mayLead(to: plane) }?.origin
  }

  package func withoutTransactions(on plane: PlaneIdentity) -> Self {
    var outer = self
    outer.transactions.removeAll { $0.plane.mayLead(to: plane) }
    return outer
  }

  package func withoutHolds(on plane: PlaneIdentity) -> Self {
    var outer = self
    outer.holds.removeAll { $0.plane.mayLead(to: plane) }
    return outer
  }

  /// The transaction that a read joins. A read of another store must never do so.
  package func transaction(on plane: PlaneIdentity) -> (any EnclosingTransaction)? {
    guard plane != .hidden(nil) else { return nil }
    return transactions.last { $0.plane == plane && $0.transaction.isOpen }?.transaction
  }

  /// - Throws: The refusal, if a transaction may be on this control plane.
  package func refuseWrite(
    on plane: PlaneIdentity, with refusal: @autoclosure () -> ClusterError
  ) throws(ClusterError) {
    try transactions.last { $0.plane.mayLead(to: plane) && $0.transaction.isOpen }?.transaction
      .refuse(refusal())
  }

  package func fences(on plane: PlaneIdentity) -> [Fence] {
    holds.filter { $0.plane.mayLead(to: plane) }.map(\.fence)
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

extension CommandProposer {
  /// The transaction on this control plane whose closure is running, and has led to this call.
  @inline(__always)
  package var enclosingTransaction: (any EnclosingTransaction)? {
    guard let enclosure = Enclosure.current else { return nil }
    return enclosure.transaction(on: identity)
  }

  /// That of the innermost `writing(as:because:_:)` on this control plane.
  package var enclosingOrigin: ChangeOrigin? { Enclosure.current?.origin(on: identity) }

  /// Every control plane that has a log, or a connection to one, passes its writes through here.
  ///
  /// - Returns: What to write in place of the batch; nil if no hold or author applies to it.
  /// - Throws: `Refusals.writeInTransaction`; 54000 if the author or the reason is too long.
  @inline(never)
  package func fence(_ batch: CommandBatch) throws(ClusterError) -> FencedBatch? {
    guard let enclosure = Enclosure.current, !batch.isOfLibrary else { return nil }
    let identity = identity
    try enclosure.refuseWrite(on: identity, with: batch.refusalInTransaction)
    let fences = enclosure.fences(on: identity)
    guard let origin = enclosure.origin(on: identity) else {
      return fences.isEmpty ? nil : FencedBatch(batch, by: fences)
    }
    try origin.checkLengths()
    return FencedBatch(batch.completing(origin: origin), by: fences)
  }
}

extension CommandBatch {
  /// Whether it only opens or closes a session, settles a write, or raises the feature level.
  fileprivate var isOfLibrary: Bool {
    commands.allSatisfy { if case .raiseFeatureLevel = $0 { true } else { $0.isOfSession } }
  }
}
