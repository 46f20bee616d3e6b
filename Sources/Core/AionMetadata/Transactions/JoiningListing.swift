import AionCatalog
import AionModel

/// The sequence that `plane.list` returns. If its loop begins inside the closure of a transaction,
/// it reads through that transaction, so that the commit checks the entries.
struct JoiningListing<Space: KeyspaceProtocol>: AsyncSequence, AsyncIteratorProtocol, Sendable {
  private let keyspace: Space
  private let plane: any CommandProposer
  private var hasBegun = false
  /// The entries that the transaction has read, and the loop has yet to get; nil outside one.
  private var joined: ArraySlice<Space.Entry>?
  private var plain: KeyspaceListing<Space>

  init(of keyspace: Space, on plane: some CommandProposer) {
    self.keyspace = keyspace
    self.plane = plane
    plain = KeyspaceListing(of: keyspace, on: plane)
  }

  func makeAsyncIterator() -> Self { self }

  mutating func next(
    isolation actor: isolated (any Actor)?
  ) async throws(ClusterError) -> Space.Entry? {
    if !hasBegun {
      joined = try await Self.entries(of: keyspace, in: plane.enclosingAttempt)?[...]
      hasBegun = true
    }
    guard joined == nil else { return joined?.popFirst() }
    return try await plain.next(isolation: actor)
  }

  private static func entries(
    of keyspace: Space, in attempt: Attempt?
  ) async throws(ClusterError) -> [Space.Entry]? {
    try await attempt?.join { edit throws(ClusterError) in try await edit.list(keyspace) }
  }
}
