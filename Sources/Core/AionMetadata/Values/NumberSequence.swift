public import AionCatalog
public import AionModel

/// A source of numbers that it has never given before, also after a crash or a restore.
///
///     let inodeNumbers = NumberSequence("inode", startingAt: 2)
///     let number = try await plane.next(inodeNumbers)
///
/// Each control plane reserves a block of numbers at a time. So the numbers are unique, but those
/// of two processes are not in order, and some are skipped. A restore makes them jump ahead.
public struct NumberSequence: Hashable, Sendable {
  /// It is no key, but a client with the role `keys` needs the right to write a key of this name.
  public let name: String
  /// No number is below it. You can raise it later; a lower one does not take the sequence back.
  public let first: Int

  /// The sequence exists from its first use on, and is never deleted.
  public init(_ name: String, startingAt first: Int = 1) {
    self.name = name
    self.first = first
  }
}

extension CommandProposer {
  /// A number that the sequence has never given. It usually needs no request and no write.
  ///
  /// - Throws: `Refusals.sequenceTooFar`; as `propose`.
  public func next(_ sequence: NumberSequence) async throws(ClusterError) -> Int {
    try await TransactionSource(self).draw(from: sequence).number
  }
}

extension TransactionSource {
  typealias Drawn = (number: Int, log: LogOfClient?)

  /// Any number of tasks may call it at once.
  nonisolated(nonsending) func draw(
    from sequence: NumberSequence
  ) async throws(ClusterError) -> Drawn {
    let name = Array(sequence.name.utf8)
    let shared = plane._parts.numbers
    let blocks = shared ?? NumberBlocks()
    func take() -> Drawn? {
      let log = client?.currentLog
      return blocks.take(name, atLeast: sequence.first, in: log).map { ($0, log) }
    }
    if let drawn = take() { return drawn }
    // One task reserves, and the others wait for its block. No key is in this database.
    let slot = MetadataKey(database: DatabaseID(.max), bytes: name)
    let turn = Turn(
      for: .init(keys: [slot], ranges: [], hasCatalog: false, writes: OwnWrites()), on: identity)
    defer { turn.end(withSuccessors: true) }
    await turn.wait()
    while true {
      if let drawn = take() { return drawn }
      if Task.isCancelled { throw .cancelled }
      let (before, count) = (client?.currentLog, shared?.nextCount(of: name) ?? 1)
      let applied = try await Enclosure.leaving { () throws(ClusterError) in
        try await plane.propose(.reserveNumbers(name, count: count, first: sequence.first))
      }
      guard case .reserved(let first)? = applied.outcomes.first else { throw .lacking("a number") }
      // If the client has moved to another log meanwhile, the block may be of either.
      let log = client?.currentLog
      if log.flatMap({ before?.refusal(after: $0) }) == nil {
        blocks.add(first..<first + count, to: name, in: log)
      }
    }
  }
}
