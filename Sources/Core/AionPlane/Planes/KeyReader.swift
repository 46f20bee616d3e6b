package import AionCatalog
package import AionModel

/// Something that reads keys: a control plane, the edit of a transaction, a hold, or the `reader`
/// of a snapshot. A function that takes one works with all of them.
///
///     func seats(of name: String, in store: some KeyReader) async throws -> Int {
///       try await store.get(name, from: tenants)?.seats ?? 0
///     }
///
/// What its reads see depends on the reader:
///
/// - Through a store, each read sees the state of its own moment, so two reads may disagree.
/// - Through the `reader` of a snapshot, all see that snapshot.
/// - Through an edit, all see one state and the edit's own writes, and the commit checks them.
/// - Through a `Hold`, each sees a state in which the lock is not lost, or throws
///   `Refusals.holdLost`.
public protocol KeyReader: Sendable {
  /// Not for use outside this package.
  var _keys: _KeyAccess { get }
}

/// Not for use outside this package. Where a `KeyReader` gets its bytes.
public struct _KeyAccess: Sendable {
  package enum Way: Sendable {
    case plane(any CommandProposer)
    case source(any KeySource)
  }

  package let way: Way

  package init(_ way: Way) { self.way = way }
}

/// The reads on which all typed ones are built.
///
/// `type` is that as which the values will be decoded. A transaction notes it, so that its puts
/// erase no field which that type does not know.
package protocol KeySource: Sendable {
  nonisolated(nonsending) func value(
    of key: MetadataKey, readAs type: ValueType
  ) async throws(ClusterError) -> [UInt8]?

  /// One for each key, all of one state.
  nonisolated(nonsending) func values(
    of keys: [[UInt8]], in database: DatabaseID, readAs type: ValueType
  ) async throws(ClusterError) -> [[UInt8]?]

  /// - Parameter type: Nil if the listing has only keys.
  nonisolated(nonsending) func collect<Element: Sendable>(
    _ listing: RangeListing<Element>, readAs type: ValueType?
  ) async throws(ClusterError) -> [Element]

  nonisolated(nonsending) func count(in range: MetadataRange) async throws(ClusterError) -> Int

  /// - Parameter listing: Its range is of positions in the index.
  nonisolated(nonsending) func collect<Element: Sendable>(
    _ listing: RangeListing<Element>, by index: IndexDefinition, readAs type: ValueType?
  ) async throws(ClusterError) -> [Element]

  nonisolated(nonsending) func count(of rows: IndexRange) async throws(ClusterError) -> Int
}

extension CommandProposer {
  /// Not for use outside this package.
  public var _keys: _KeyAccess { _KeyAccess(.plane(self)) }
}

/// The type through which a caller reads a value.
package typealias ValueType = any (Decodable & Sendable).Type
