extension OrderedTree {
  /// The number of keys less than `key`.
  @inlinable
  package func rank(of key: Key) -> Int {
    root.rank(of: key, withEqual: false)
  }

  /// The number of keys less than or equal to `key`.
  @inlinable
  package func rank(after key: Key) -> Int {
    root.rank(of: key, withEqual: true)
  }

  /// The element with exactly `rank` smaller keys.
  ///
  /// - Precondition: `0 <= rank < count`.
  @inlinable
  package func element(at rank: Int) -> Element {
    precondition(rank >= 0 && rank < count, "rank \(rank) is outside 0..<\(count)")
    let (leaf, offset) = root.leaf(at: rank)
    return (leaf[offset].key, leaf[offset].value)
  }

  @inlinable
  package var first: Element? { isEmpty ? nil : element(at: 0) }
  @inlinable
  package var last: Element? { isEmpty ? nil : element(at: count - 1) }

  /// The lowest key that is not less than `key`.
  @inlinable
  package func firstKey(from key: Key) -> Key? { root.firstKey(from: key) }

  /// The elements from one key through another.
  @inlinable
  package func elements(from lower: Key, through upper: Key) -> Elements {
    let start = rank(of: lower)
    return Elements(tree: self, ranks: start..<max(start, rank(after: upper)))
  }

  /// The elements that have at least `rank` smaller keys.
  @inlinable
  package func elements(fromRank rank: Int) -> Elements {
    Elements(tree: self, ranks: min(rank, count)..<count)
  }

  @inlinable
  package var elements: Elements { Elements(tree: self, ranks: 0..<count) }
}

extension OrderedTree.Node {
  @inlinable
  func firstKey(from key: Key) -> Key? {
    guard isLeaf else {
      return children.withUnsafeBufferPointer { children in
        for index in childIndex(for: key)..<children.count {
          if let found = children[index].node.firstKey(from: key) { return found }
        }
        return nil
      }
    }
    let index = lowerBound(of: key)
    return index < entries.count ? entries[index].key : nil
  }

  /// The number of keys less than `key`, or also those equal to it.
  @inlinable
  func rank(of key: Key, withEqual: Bool) -> Int {
    guard isLeaf else {
      return children.withUnsafeBufferPointer { children in
        var index = 0
        var rank = 0
        while index + 1 < children.count, children[index + 1].lowest.isBelow(key, withEqual) {
          rank += children[index].count
          index += 1
        }
        return rank + children[index].node.rank(of: key, withEqual: withEqual)
      }
    }
    var low = 0
    var high = entries.count
    while low < high {
      let middle = (low + high) / 2
      if entries[middle].key.isBelow(key, withEqual) { low = middle + 1 } else { high = middle }
    }
    return low
  }

  /// - Parameter ranks: Counted from the first element of this node. They may reach beyond it.
  @inlinable
  func forEachValue(at ranks: Range<Int>, _ body: (borrowing Value) -> Void) {
    guard !isLeaf else {
      return entries.withUnsafeBufferPointer { entries in
        for place in ranks.clamped(to: entries.indices) { body(entries[place].value) }
      }
    }
    children.withUnsafeBufferPointer { children in
      var first = 0
      for place in children.indices where first < ranks.upperBound {
        let end = first + children[place].count
        if end > ranks.lowerBound {
          let own = (ranks.lowerBound - first)..<(ranks.upperBound - first)
          children[place].node.forEachValue(at: own, body)
        }
        first = end
      }
    }
  }

  /// The leaf that holds the element of this rank, and its place there.
  @inlinable
  func leaf(at rank: Int) -> (entries: [OrderedTree.Entry], offset: Int) {
    guard !isLeaf else { return (entries, rank) }
    return children.withUnsafeBufferPointer { children in
      var index = 0
      var rest = rank
      while rest >= children[index].count {
        rest -= children[index].count
        index += 1
      }
      return children[index].node.leaf(at: rest)
    }
  }
}

extension Comparable {
  @inlinable
  func isBelow(_ other: Self, _ withEqual: Bool) -> Bool {
    withEqual ? !(other < self) : self < other
  }
}

extension OrderedTree {
  /// A run of a tree's elements in the order of their keys; its indices are ranks in the tree.
  @usableFromInline
  package struct Elements: RandomAccessCollection, Sendable {
    @usableFromInline package let tree: OrderedTree
    @usableFromInline let ranks: Range<Int>

    @inlinable
    init(tree: OrderedTree, ranks: Range<Int>) {
      self.tree = tree
      self.ranks = ranks
    }

    @inlinable
    package var startIndex: Int { ranks.lowerBound }
    @inlinable
    package var endIndex: Int { ranks.upperBound }

    @inlinable
    package subscript(rank: Int) -> Element { tree.element(at: rank) }

    @inlinable
    package func makeIterator() -> Iterator { Iterator(tree: tree, ranks: ranks) }

    /// Unlike the iterator, it copies no element.
    @inlinable
    package func forEachValue(_ body: (borrowing Value) -> Void) {
      tree.root.forEachValue(at: ranks, body)
    }
  }

  /// Finds each leaf by its rank, and so need not hold the path to it.
  @usableFromInline
  package struct Iterator: IteratorProtocol, Sendable {
    @usableFromInline let tree: OrderedTree
    @usableFromInline var rest: Range<Int>
    @usableFromInline var entries: [Entry] = []
    @usableFromInline var offset = 0

    @inlinable
    init(tree: OrderedTree, ranks: Range<Int>) {
      self.tree = tree
      rest = ranks
    }

    @inlinable
    package mutating func next() -> Element? {
      guard !rest.isEmpty else { return nil }
      if offset == entries.count { (entries, offset) = tree.root.leaf(at: rest.lowerBound) }
      let entry = entries[offset]
      offset += 1
      rest = (rest.lowerBound + 1)..<rest.upperBound
      return (entry.key, entry.value)
    }
  }
}
