/// A sorted map with value semantics: a B+ tree. Copies share the nodes that are the same in both.
///
/// Copying costs one reference count. A change happens in place if no copy shares the nodes; if one
/// does, the nodes on one path are copied. Every subtree knows its size, so finding the k-th
/// element or the rank of a key is as fast as finding a key.
/// Docs/Internals/Decisions/0002-one-ordered-tree.md says why we have our own tree.
///
/// `n` is the number of elements: lookup, insertion, removal, rank and selection are O(log n).
package struct OrderedTree<Key: Comparable & Sendable, Value: Sendable>: Sendable {
  package typealias Element = (key: Key, value: Value)

  var root = Node()

  package init() {}

  package var count: Int { root.count }
  package var isEmpty: Bool { root.count == 0 }

  package subscript(key: Key) -> Value? { root.read(key) { $0 } }

  package func contains(_ key: Key) -> Bool { root.read(key) { _ in } != nil }

  /// A part of the value under `key`. The value is not copied for it.
  func read<Part>(_ key: Key, _ part: (Value) -> Part) -> Part? { root.read(key, part) }
}

extension OrderedTree {
  /// A leaf holds entries and no children, an inner node children and no entries.
  ///
  /// Nodes are stored in arrays, which provide sharing, copy-on-write and `Sendable`.
  struct Node: Sendable {
    var entries: [Entry] = []
    var children: [Child] = []

    /// Wider nodes make reads and single writes cheaper. They make writes more expensive while a
    /// snapshot is held.
    static var maximumEntries: Int { 32 }
    static var minimumEntries: Int { maximumEntries / 4 }
    static var maximumChildren: Int { 32 }
    static var minimumChildren: Int { maximumChildren / 4 }
  }

  struct Entry: Sendable {
    var key: Key
    var value: Value
  }

  struct Child: Sendable {
    /// A lower bound of the keys in this child and in those after it. After a removal it may be
    /// lower than the lowest key.
    var lowest: Key
    var count: Int
    var node: Node
  }
}

extension OrderedTree.Node {
  var isLeaf: Bool { children.isEmpty }

  var count: Int {
    isLeaf ? entries.count : children.reduce(0) { $0 + $1.count }
  }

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
  func lowerBound(of key: Key) -> Int {
    var low = 0
    var high = entries.count
    while low < high {
      let middle = (low + high) / 2
      if entries[middle].key < key { low = middle + 1 } else { high = middle }
    }
    return low
  }

  /// The only child that can hold `key`.
  func childIndex(for key: Key) -> Int {
    var low = 1
    var high = children.count
    while low < high {
      let middle = (low + high) / 2
      if key < children[middle].lowest { high = middle } else { low = middle + 1 }
    }
    return low - 1
  }
}
