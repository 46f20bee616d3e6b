extension OrderedTree {
  /// Calls `body` for every key whose value may differ between the two trees, in ascending order,
  /// with the old and the new value. A value is nil if that tree does not have the key.
  ///
  /// Nodes that both trees share are skipped. So the time for comparing a tree with an earlier copy
  /// depends on the number of changes. `body` also gets some unchanged neighbours of changes.
  package func compare(with older: OrderedTree, _ body: (Key, _ old: Value?, _ new: Value?) -> Void)
  {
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
        guard let (key, left, right) = Frontier.next(&old, &new) else { return }
        body(key, left, right)
      }
    }
  }

  /// The part of a tree that is not compared yet: the remaining entries of the last opened leaf,
  /// then subtrees.
  private struct Frontier {
    struct Subtree {
      var node: Node
      /// 1 for a leaf.
      var height: Int

      func isSame(as other: Subtree) -> Bool {
        height == other.height && node.isStored(with: other.node)
      }
    }

    private var entries: ArraySlice<Entry> = []
    /// In reverse order: the last one is the next.
    private var subtrees: [Subtree] = []

    init(of tree: OrderedTree) {
      if !tree.isEmpty { subtrees = [Subtree(node: tree.root, height: tree.height)] }
    }

    /// The next subtree; nil while there are entries before it, and at the end.
    var subtree: Subtree? { entries.isEmpty ? subtrees.last : nil }

    mutating func skip() { subtrees.removeLast() }

    mutating func open() {
      let opened = subtrees.removeLast()
      entries = opened.node.entries[...]
      for child in opened.node.children.reversed() {
        subtrees.append(Subtree(node: child.node, height: opened.height - 1))
      }
    }

    /// Removes the entry with the lower key, or both entries if their keys are equal; nil at the
    /// end.
    static func next(
      _ old: inout Frontier, _ new: inout Frontier
    ) -> (key: Key, old: Value?, new: Value?)? {
      switch (old.entries.first, new.entries.first) {
      case (nil, nil): return nil
      case (let left?, let right?) where left.key == right.key:
        old.entries.removeFirst()
        new.entries.removeFirst()
        return (left.key, left.value, right.value)
      case (let left?, let right) where right.map({ left.key < $0.key }) ?? true:
        old.entries.removeFirst()
        return (left.key, left.value, nil)
      default:
        let right = new.entries.removeFirst()
        return (right.key, nil, right.value)
      }
    }
  }
}

extension OrderedTree.Node {
  /// Whether both are the same node in memory. If so, they are equal as long as both are held.
  fileprivate func isStored(with other: Self) -> Bool {
    isLeaf ? entries.isStored(with: other.entries) : children.isStored(with: other.children)
  }
}

extension Array {
  func isStored(with other: Self) -> Bool {
    withUnsafeBufferPointer { own in
      other.withUnsafeBufferPointer { other in
        own.baseAddress == other.baseAddress && own.count == other.count
      }
    }
  }
}
