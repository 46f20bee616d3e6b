/// A sorted map whose leaves are arrays. Only keys and expiries have other kinds of leaves.
@usableFromInline
package typealias OrderedTree<Key: Comparable & Sendable, Value: Sendable> = BTree<
  ArrayLeaf<Key, Value>
>

/// A leaf that keeps its elements as they are, in an array.
@usableFromInline
package struct ArrayLeaf<Key: Comparable & Sendable, Value: Sendable>: TreeLeaf {
  @usableFromInline
  package typealias Summary = NoSummary<Value>

  @usableFromInline var entries: [TreeEntry<Key, Value>]

  @inlinable
  package init(_ entries: [TreeEntry<Key, Value>]) { self.entries = entries }

  @inlinable
  package static var capacity: Int { 32 }

  @inlinable @inline(__always)
  package static func bound(of key: Key) -> Key { key }

  @inlinable
  package var count: Int { entries.count }

  @inlinable @inline(__always)
  package func search(_ key: Key) -> (place: Int, isFound: Bool) {
    entries.withUnsafeBufferPointer { entries in
      var (low, high) = (0, entries.count)
      while low < high {
        let middle = (low + high) / 2
        if entries[middle].key < key { low = middle + 1 } else { high = middle }
      }
      return (low, low < entries.count && entries[low].key == key)
    }
  }

  @inlinable
  package func key(at place: Int) -> Key { entries[place].key }

  @inlinable
  package func element(at place: Int) -> (key: Key, value: Value) {
    (entries[place].key, entries[place].value)
  }

  @inlinable @inline(__always)
  package func read<Part>(at place: Int, _ part: (Value) -> Part) -> Part {
    entries.withUnsafeBufferPointer { part($0[place].value) }
  }

  @inlinable
  package mutating func insert(_ value: Value, for key: Key, at place: Int) {
    entries.insert(TreeEntry(key: key, value: value), at: place)
  }

  @inlinable
  package mutating func replace(at place: Int, with value: Value, for _: Key) -> Value {
    exchange(&entries[place].value, with: value)
  }

  @inlinable @inline(__always)
  package mutating func change(at place: Int, _ change: (inout Value) -> Void) {
    change(&entries[place].value)
  }

  @inlinable
  package mutating func remove(at place: Int) -> Value { entries.remove(at: place).value }

  @inlinable
  package mutating func removeSubrange(_ places: Range<Int>) { entries.removeSubrange(places) }

  @inlinable
  package mutating func append(_ upper: Self) { entries.append(contentsOf: upper.entries) }

  @inlinable
  package func slice(_ places: Range<Int>) -> Self { Self(Array(entries[places])) }

  @usableFromInline
  package func isStored(with other: Self) -> Bool { entries.isStored(with: other.entries) }
}
