/// A sorted map with value semantics: a B+ tree. Copies share the nodes that are the same in both.
///
/// Copying costs one reference count. A change happens in place if no copy shares the nodes; if one
/// does, the nodes on one path are copied. Every subtree knows its size, so finding the k-th
/// element or the rank of a key is as fast as finding a key.
/// Decision 2 in Docs/Internals/Decisions.md says why we have our own tree.
///
/// `n` is the number of elements: lookup, insertion, removal, rank and selection are O(log n).
/// Its functions are inlinable, because they take ten times as long unless they are specialized.
@usableFromInline
package struct OrderedTree<Key: Comparable & Sendable, Value: Sendable>: Sendable {
  @usableFromInline
  package typealias Element = (key: Key, value: Value)

  @usableFromInline var root = Node()

  @inlinable
  package init() {}

  @inlinable
  package var count: Int { root.count }
  @inlinable
  package var isEmpty: Bool { root.count == 0 }

  @inlinable
  package subscript(key: Key) -> Value? {
    get { root.read(key) { $0 } }
    set { if let newValue { updateValue(newValue, forKey: key) } else { removeValue(forKey: key) } }
  }

  @inlinable
  package func contains(_ key: Key) -> Bool { root.read(key) { _ in } != nil }

  /// A part of the value under `key`. The value is not copied for it.
  @inlinable
  package func read<Part>(_ key: Key, _ part: (Value) -> Part) -> Part? { root.read(key, part) }
}

extension OrderedTree {
  /// A leaf holds entries and no children, an inner node children and no entries.
  ///
  /// Nodes are stored in arrays, which provide sharing, copy-on-write and `Sendable`.
  @usableFromInline
  struct Node: Sendable {
    @usableFromInline var entries: [Entry]
    @usableFromInline var children: [Child]

    @inlinable
    init(entries: [Entry] = [], children: [Child] = []) {
      self.entries = entries
      self.children = children
    }

    /// Wider nodes make reads and single writes cheaper. They make writes more expensive while a
    /// snapshot is held.
    @inlinable
    static var maximumEntries: Int { 32 }
    @inlinable
    static var minimumEntries: Int { maximumEntries / 4 }
    @inlinable
    static var maximumChildren: Int { 32 }
    @inlinable
    static var minimumChildren: Int { maximumChildren / 4 }
  }

  @usableFromInline
  struct Entry: Sendable {
    @usableFromInline var key: Key
    @usableFromInline var value: Value

    @inlinable
    init(key: Key, value: Value) {
      self.key = key
      self.value = value
    }
  }

  @usableFromInline
  struct Child: Sendable {
    /// A lower bound of the keys in this child and in those after it. After a removal it may be
    /// lower than the lowest key.
    @usableFromInline var lowest: Key
    @usableFromInline var count: Int
    @usableFromInline var node: Node
  }
}

extension OrderedTree.Node {
  @inlinable
  var isLeaf: Bool { children.isEmpty }

  @inlinable
  var count: Int {
    isLeaf ? entries.count : children.reduce(0) { $0 + $1.count }
  }

  @inlinable
  func read<Part>(_ key: Key, _ part: (Value) -> Part) -> Part? {
    guard isLeaf else {
      // The child is read in place: copying it would cost two reference counts for each level.
      return children.withUnsafeBufferPointer { $0[childIndex(for: key)].node.read(key, part) }
    }
    let index = lowerBound(of: key)
    return entries.withUnsafeBufferPointer {
      index < $0.count && $0[index].key == key ? part($0[index].value) : nil
    }
  }

  /// The number of entries of this leaf whose key is less than `key`.
  @inlinable
  func lowerBound(of key: Key) -> Int {
    entries.withUnsafeBufferPointer { entries in
      var (low, high) = (0, entries.count)
      while low < high {
        let middle = (low + high) / 2
        if entries[middle].key < key { low = middle + 1 } else { high = middle }
      }
      return low
    }
  }

  /// The only child that can hold `key`.
  @inlinable
  func childIndex(for key: Key) -> Int {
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
