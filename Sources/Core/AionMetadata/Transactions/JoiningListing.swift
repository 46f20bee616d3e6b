import AionCatalog
import AionModel

/// A listing through a control plane. If it begins in the closure of a transaction, that
/// transaction reads it.
struct JoiningListing<Value: Codable & Sendable>: AsyncSequence, AsyncIteratorProtocol, Sendable {
  private let keyspace: Keyspace<Value>
  private let plane: any CommandProposer
  private var hasBegun = false
  /// The rest of what a transaction has read.
  private var joined: ArraySlice<Keyspace<Value>.Entry>?
  private var plain: KeyspaceListing<Value>

  init(of keyspace: Keyspace<Value>, on plane: some CommandProposer) {
    self.keyspace = keyspace
    self.plane = plane
    plain = KeyspaceListing(of: keyspace, on: plane)
  }

  func makeAsyncIterator() -> Self { self }

  mutating func next(
    isolation actor: isolated (any Actor)?
  ) async throws(ClusterError) -> Keyspace<Value>.Entry? {
    if !hasBegun {
      joined = try await Self.entries(of: keyspace, in: plane.enclosingAttempt)?[...]
      hasBegun = true
    }
    guard joined == nil else { return joined?.popFirst() }
    return try await plain.next(isolation: actor)
  }

  private static func entries(
    of keyspace: Keyspace<Value>, in attempt: Attempt?
  ) async throws(ClusterError) -> [Keyspace<Value>.Entry]? {
    try await attempt?.join { edit throws(ClusterError) in
      // An empty prefix has a condition only as a range.
      guard !keyspace.prefix.isEmpty else { return try await edit.list(keyspace, limit: .max) }
      return try await edit.list(keyspace)
    }
  }
}
