extension BTree {
  /// Calls `body` for every key whose value may differ between the two trees, in ascending order,
  /// with the old and the new value. A value is nil if that tree does not have the key.
  ///
  /// Nodes that both trees share are skipped. So the time for comparing a tree with an earlier copy
  /// depends on the number of changes. `body` also gets some unchanged neighbours of changes.
  @inlinable
  package func compare(with older: BTree, _ body: (Key, _ old: Value?, _ new: Value?) -> Void) {
    var (old, new) = (Frontier(of: older), Frontier(of: self))
    while true {
      switch (old.subtree, new.subtree) {
      case (let left?, let right?):
        if left.isSame(as: right) {
          old.skip()
          new.skip()
        } else {
          // The higher subtree is opened first, so that shared subtrees are compared with each
          // other.
          let (leftHeight, rightHeight) = (left.height, right.height)
          if leftHeight >= rightHeight { old.open() }
          if rightHeight >= leftHeight { new.open() }
        }
      case (_?, nil): old.open()
      case (nil, _?): new.open()
      case (nil, nil):
        if Frontier.skipSameElements(&old, &new) { continue }
        guard let (key, left, right) = Frontier.next(&old, &new) else { return }
        body(key, left, right)
      }
    }
  }

  /// Calls `body` for each leaf that the other tree does not share. The time follows their number.
  func forEachLeaf(missingIn other: BTree, _ body: (Leaf) -> Void) {
    func visit(_ node: Node) {
      var first = node
      while !first.isLeaf { first = first.children[0].node }
      guard !other.root.has(node, around: Leaf.bound(of: first.leaf.key(at: 0))) else { return }
      if node.isLeaf { body(node.leaf) }
      for child in node.children { visit(child.node) }
    }
    if !isEmpty { visit(root) }
  }

  /// The part of a tree that is not compared yet: the remaining entries of the last opened leaf,
  /// then subtrees.
  @usableFromInline
  struct Frontier {
    @usableFromInline
    struct Subtree {
      @usableFromInline var node: Node
      /// 1 for a leaf.
      @usableFromInline var height: Int

      @inlinable
      init(node: Node, height: Int) {
        self.node = node
        self.height = height
      }

      @inlinable
      func isSame(as other: Subtree) -> Bool {
        height == other.height && node.isStored(with: other.node)
      }
    }

    @usableFromInline var leaf = Leaf([])
    @usableFromInline var places = 0..<0
    /// The element at the first of `places`.
    @usableFromInline var first: Element?
    /// In reverse order: the last one is the next.
    @usableFromInline var subtrees: [Subtree] = []

    @inlinable
    init(of tree: BTree) {
      if !tree.isEmpty { subtrees = [Subtree(node: tree.root, height: tree.height)] }
    }

    /// The next subtree; nil while there are entries before it, and at the end.
    @inlinable
    var subtree: Subtree? { first == nil ? subtrees.last : nil }

    @inlinable
    mutating func skip() { subtrees.removeLast() }

    @inlinable
    mutating func open() {
      let opened = subtrees.removeLast()
      leaf = opened.node.leaf
      places = 0..<leaf.count
      first = places.first.map(leaf.element)
      for child in opened.node.children.reversed() {
        subtrees.append(Subtree(node: child.node, height: opened.height - 1))
      }
    }

    @inlinable
    mutating func removeFirst(_ count: Int = 1) {
      places.removeFirst(count)
      first = places.first.map(leaf.element)
    }

    /// - Returns: Whether there were any.
    @inlinable
    static func skipSameElements(_ old: inout Frontier, _ new: inout Frontier) -> Bool {
      var count = 0
      for (left, right) in zip(old.places, new.places) {
        guard old.leaf.hasSameElement(at: left, as: new.leaf, at: right) else { break }
        count += 1
      }
      guard count > 0 else { return false }
      old.removeFirst(count)
      new.removeFirst(count)
      return true
    }

    /// Removes the entry with the lower key, or both entries if their keys are equal; nil at the
    /// end.
    @inlinable
    static func next(
      _ old: inout Frontier, _ new: inout Frontier
    ) -> (key: Key, old: Value?, new: Value?)? {
      switch (old.first, new.first) {
      case (nil, nil): return nil
      case (let left?, let right?) where left.key == right.key:
        old.removeFirst()
        new.removeFirst()
        return (left.key, left.value, right.value)
      case (let left?, let right) where right.map({ left.key < $0.key }) ?? true:
        old.removeFirst()
        return (left.key, left.value, nil)
      case (_, let right):
        new.removeFirst()
        return right.map { ($0.key, nil, $0.value) }
      }
    }
  }
}

extension BTree.Node {
  /// Whether both are the same node in memory. If so, they are equal as long as both are held.
  @inlinable
  func isStored(with other: Self) -> Bool {
    isLeaf ? leaf.isStored(with: other.leaf) : children.isStored(with: other.children)
  }

  /// Whether that very node is on the path to a key.
  fileprivate func has(_ node: Self, around key: Leaf.Bound) -> Bool {
    if isLeaf == node.isLeaf, isStored(with: node) { return true }
    return !isLeaf && children[childIndex(for: key)].node.has(node, around: key)
  }
}
