/// A sorted map with value semantics: a B+ tree. Copies share the nodes that are the same in both.
///
/// Copying costs one reference count. A change happens in place if no copy shares the nodes; if one
/// does, the nodes on one path are copied. Every subtree knows its size, so finding the k-th
/// element or the rank of a key is as fast as finding a key.
///
/// `n` is the number of elements: lookup, insertion, removal, rank and selection are O(log n).
/// Its functions are inlinable, because they take ten times as long unless they are specialized.
///
/// ## Why we have our own tree
///
/// The state must give an immutable snapshot in O(1), and stay cheap to change while snapshots are
/// held. Readers need lookups, a canonical order, and the k-th shard of a table. So every index of
/// the state is this one kind of tree. Its nodes are structs in Swift arrays, which provide
/// copy-on-write without unsafe code. A node has 32 entries, because changes favour narrow nodes,
/// and scans favour wide ones.
///
/// A `TreeLeaf` stores the elements, and most leaves are arrays. The keys of the metadata are many
/// and small, so 64 of them share one buffer, which has their common prefix once and their values
/// up to 192 bytes (`PackedRecords`). A read copies its entry out of that buffer. Opening a store
/// packs the leaves straight from the bytes of the snapshot, on several threads (`KeyChunk`). Such
/// a leaf also has the sum of its hashes, so that the deletion of a prefix reads one cache line of
/// each leaf. The expiries of keys are packed in the same way.
///
/// Rejected alternatives: `Dictionary` copies everything while a snapshot is held. `TreeDictionary`
/// has no stable order, and needs sorted arrays beside it. The sorted collections of
/// swift-collections are behind an unstable trait. Nodes as classes need copy-on-write by hand.
@usableFromInline
package struct BTree<Leaf: TreeLeaf>: Sendable {
  @usableFromInline
  package typealias Key = Leaf.Key
  @usableFromInline
  package typealias Value = Leaf.Value
  @usableFromInline
  package typealias Element = (key: Key, value: Value)

  @usableFromInline var root = Node()

  @inlinable
  package init() {}

  @inlinable
  package var count: Int { root.count }
  @inlinable
  package var isEmpty: Bool { root.isLeaf && root.leaf.count == 0 }

  @inlinable
  package subscript(key: Key) -> Value? {
    get { read(key) { $0 } }
    set { if let newValue { updateValue(newValue, forKey: key) } else { removeValue(forKey: key) } }
  }

  @inlinable
  package func contains(_ key: Key) -> Bool { find(key) { _, _ in } != nil }

  /// A part of the value under `key`. The value is not copied for it.
  @inlinable
  package func read<Part>(_ key: Key, _ part: (Value) -> Part) -> Part? {
    find(key) { leaf, place in leaf.read(at: place, part) }
  }

  /// Calls `body` with the leaf that has `key`, and its place there; nil if there is none.
  @inlinable
  package func find<Part>(_ key: Key, _ body: (Leaf, Int) -> Part) -> Part? {
    root.find(Leaf.bound(of: key), body)
  }
}

extension BTree {
  /// A node has either elements in its leaf, or children.
  ///
  /// Nodes are stored in arrays, which provide sharing, copy-on-write and `Sendable`.
  @usableFromInline
  struct Node: Sendable {
    @usableFromInline var leaf: Leaf
    @usableFromInline var children: [Child]

    @inlinable
    init(leaf: Leaf = Leaf([]), children: [Child] = []) {
      self.leaf = leaf
      self.children = children
    }

    @inlinable
    static var maximumEntries: Int { Leaf.capacity }
    @inlinable
    static var minimumEntries: Int { maximumEntries / 4 }
    @inlinable
    static var maximumChildren: Int { 32 }
    @inlinable
    static var minimumChildren: Int { maximumChildren / 4 }
  }

  @usableFromInline
  struct Child: Sendable {
    /// A lower bound of the keys in this child and in those after it. After a removal it may be
    /// lower than the lowest key.
    @usableFromInline var lowest: Leaf.Bound
    @usableFromInline var count: Int
    @usableFromInline var summary = Leaf.Summary()
    @usableFromInline var node: Node
  }
}

extension BTree.Node {
  @inlinable
  var isLeaf: Bool { children.isEmpty }

  @inlinable
  var count: Int {
    isLeaf ? leaf.count : children.reduce(0) { $0 + $1.count }
  }

  @inlinable
  func find<Part>(_ key: Leaf.Bound, _ body: (Leaf, Int) -> Part) -> Part? {
    guard isLeaf else {
      // The child is read in place: copying it would cost two reference counts for each level.
      return children.withUnsafeBufferPointer { $0[childIndex(for: key)].node.find(key, body) }
    }
    let (place, isFound) = leaf.search(key)
    return isFound ? body(leaf, place) : nil
  }

  /// The only child that can hold `key`.
  @inlinable
  func childIndex(for key: Leaf.Bound) -> Int {
    children.withUnsafeBufferPointer { children in
      var (low, high) = (1, children.count)
      while low < high {
        let middle = (low + high) / 2
        if key < children[middle].lowest { high = middle } else { low = middle + 1 }
      }
      return low - 1
    }
  }
}
