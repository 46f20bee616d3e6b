import AionCatalog
import AionModel

/// Not for use outside this package. A control plane says here what it is.
///
/// All calls are written once, on `CommandProposer`, but the way to an answer differs. A `get`
/// looks into the tree of an embedded store, and sends a query from a client. On a type that the
/// library does not know, it can only use `read`. A wrapper has the parts of its `wrappedPlane`.
public struct _PlaneParts: Sendable {
  package enum Kind: Sendable {
    /// Its log is in this process: in memory, embedded, or in a member.
    case store(any LocalStore)
    /// Its writes go to a cluster, and so do its reads, unless it has a cache.
    case client(any ClusterClient, cache: (any ClientCache)? = nil)
    /// A program's own type that names no `wrappedPlane`.
    case custom
  }

  package let kind: Kind
  let settler: (any Settler)?
  /// Nil for a program's own type, which then reserves each number by itself.
  package let numbers: NumberBlocks?

  package init(_ kind: Kind, settler: (any Settler)? = nil, numbers: NumberBlocks? = nil) {
    self.kind = kind
    self.settler = settler
    self.numbers = numbers
  }

  package var store: (any LocalStore)? { if case .store(let store) = kind { store } else { nil } }

  package var client: (any ClusterClient)? {
    if case .client(let client, _) = kind { client } else { nil }
  }

  /// The client, if it has no cache, so that members answer its queries.
  var querySender: (any ClusterClient)? {
    if case .client(let client, cache: nil) = kind { client } else { nil }
  }

  /// The recent changes, if the state is in this process.
  package var feed: ChangeFeed? {
    switch kind {
    case .store(let store): store.feed
    case .client(_, let cache): cache?.feed
    case .custom: nil
    }
  }

  /// The store, unless it is a member, whose state may lack acknowledged writes.
  package var loneStore: (any LocalStore)? {
    if case .store(let store) = kind, store.member == nil { store } else { nil }
  }

  /// Whether its `read` asks a majority, and waits for all overdue keys unless
  /// `ReadScope.ofClosure` says otherwise.
  var confirmsReads: Bool {
    switch kind {
    case .store(let store): store.member != nil
    case .client(_, let cache): cache == nil
    case .custom: false
    }
  }
}

extension CommandProposer {
  public var _parts: _PlaneParts { wrappedPlane?._parts ?? _PlaneParts(.custom) }
}
