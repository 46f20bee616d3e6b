/// How a `BTree` stores a short run of its elements, in the order of their keys.
///
/// The tree decides where an element belongs, and when a leaf is split or merged. A leaf only
/// stores. It is a value: a copy is cheap, and does not change with the original.
@usableFromInline
package protocol TreeLeaf: Sendable {
  associatedtype Key: Comparable & Sendable
  associatedtype Value: Sendable
  /// A key as inner nodes store and compare it. Bounds have the order of their keys.
  associatedtype Bound: Comparable & Sendable
  associatedtype Summary: TreeSummary = NoSummary<Value>

  /// The most elements of a leaf. Wider leaves make reads cheaper, and writes more expensive while
  /// a snapshot is held.
  static var capacity: Int { get }
  static func bound(of key: Key) -> Bound
  /// What an inner node keeps of a bound. It compares in the same way, and never reaches a leaf.
  static func trimmed(_ bound: Bound) -> Bound

  /// - Parameter entries: In ascending order.
  init(_ entries: [TreeEntry<Key, Value>])

  var count: Int { get }
  var summary: Summary { get }

  /// The number of keys below this one, and whether the next key is this one.
  func search(_ bound: Bound) -> (place: Int, isFound: Bool)
  func key(at place: Int) -> Key
  func element(at place: Int) -> (key: Key, value: Value)
  /// A part of a value, which is not copied for it if the leaf has it as it is.
  func read<Part>(at place: Int, _ part: (Value) -> Part) -> Part

  mutating func insert(_ value: Value, for bound: Bound, at place: Int)
  /// - Returns: The old value.
  mutating func replace(at place: Int, with value: Value, for bound: Bound) -> Value
  mutating func change(at place: Int, _ change: (inout Value) -> Void)
  mutating func remove(at place: Int) -> Value
  mutating func removeSubrange(_ places: Range<Int>)
  /// - Precondition: The keys of `upper` are above those of this leaf.
  mutating func append(_ upper: Self)
  func slice(_ places: Range<Int>) -> Self

  /// Whether both are the same leaf in memory. If so, they are equal as long as both are held.
  func isStored(with other: Self) -> Bool
  /// Lets a comparison of trees skip elements that are expensive to read. It may answer false for
  /// equal ones, and by default always does.
  func hasSameElement(at place: Int, as other: Self, at otherPlace: Int) -> Bool
}

extension TreeLeaf {
  @inlinable
  package static func trimmed(_ bound: Bound) -> Bound { bound }

  @inlinable
  package func hasSameElement(at _: Int, as _: Self, at _: Int) -> Bool { false }
}

/// What each subtree knows about its values, such as their minimum. A search can then skip the
/// subtrees that have no match.
@usableFromInline
package protocol TreeSummary: Equatable, Sendable {
  associatedtype Value: Sendable

  /// The summary of no values.
  init()
  mutating func add(_ value: borrowing Value)
  mutating func merge(_ other: Self)
}

/// It takes no memory, and the tree does no work for it.
@usableFromInline
package struct NoSummary<Value: Sendable>: TreeSummary {
  @inlinable package init() {}
  @inlinable package func add(_: borrowing Value) {}
  @inlinable package func merge(_: Self) {}
}

extension TreeLeaf where Summary == NoSummary<Value> {
  @inlinable
  package var summary: Summary { Summary() }
}

@usableFromInline
package struct TreeEntry<Key: Sendable, Value: Sendable>: Sendable {
  @usableFromInline package var key: Key
  @usableFromInline package var value: Value

  @inlinable
  package init(key: Key, value: Value) {
    self.key = key
    self.value = value
  }
}

extension Array {
  @inlinable
  func isStored(with other: Self) -> Bool {
    withUnsafeBufferPointer { own in
      other.withUnsafeBufferPointer { other in
        own.baseAddress == other.baseAddress && own.count == other.count
      }
    }
  }
}
