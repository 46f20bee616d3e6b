extension BTree {
  /// Stores `value` under `key`, and returns the value that it replaces.
  @discardableResult
  @inlinable
  package mutating func updateValue(_ value: Value, forKey key: Key) -> Value? {
    var replaced: Value?
    if let sibling = root.update(value, forKey: Leaf.bound(of: key), replaced: &replaced) {
      root = Node(joining: Child(node: root), sibling)
    }
    return replaced
  }

  /// Changes the value under `key` in place.
  ///
  /// - Returns: false if there is none.
  @discardableResult
  @inlinable
  package mutating func changeValue(forKey key: Key, _ change: (inout Value) -> Void) -> Bool {
    root.changeValue(forKey: Leaf.bound(of: key), change)
  }
}

extension BTree.Node {
  @inlinable
  mutating func changeValue(
    forKey key: Leaf.Bound, _ change: (inout Leaf.Value) -> Void
  ) -> Bool {
    guard isLeaf else {
      let index = childIndex(for: key)
      defer { children[index].updateSummary() }
      return children[index].node.changeValue(forKey: key, change)
    }
    let (place, isFound) = leaf.search(key)
    if isFound { leaf.change(at: place, change) }
    return isFound
  }

  /// - Returns: The right half of this node if it had to be split. The parent must insert it.
  @inlinable
  mutating func update(
    _ value: Leaf.Value, forKey key: Leaf.Bound, replaced: inout Leaf.Value?
  ) -> BTree.Child? {
    guard isLeaf else { return updateChild(value, forKey: key, replaced: &replaced) }
    let (place, isFound) = leaf.search(key)
    if isFound {
      replaced = leaf.replace(at: place, with: value, for: key)
      return nil
    }
    leaf.insert(value, for: key, at: place)
    return leaf.count > Self.maximumEntries ? splitLeaf() : nil
  }

  @inlinable
  mutating func updateChild(
    _ value: Leaf.Value, forKey key: Leaf.Bound, replaced: inout Leaf.Value?
  ) -> BTree.Child? {
    let index = childIndex(for: key)
    let sibling = children[index].node.update(value, forKey: key, replaced: &replaced)
    children[index].updateSummary()
    if key < children[index].lowest { children[index].lowest = Leaf.trimmed(key) }
    if let sibling {
      children[index].count += 1 - sibling.count
      children.insert(sibling, at: index + 1)
      return children.count > Self.maximumChildren ? splitInner() : nil
    }
    if replaced == nil { children[index].count += 1 }
    return nil
  }

  @inlinable
  mutating func splitLeaf() -> BTree.Child {
    let upper = leaf.count / 2..<leaf.count
    let right = BTree.Node(leaf: leaf.slice(upper))
    leaf.removeSubrange(upper)
    return BTree.Child(node: right)
  }

  @inlinable
  mutating func splitInner() -> BTree.Child {
    let middle = children.count / 2
    let right = BTree.Node(children: Array(children[middle...]))
    children.removeSubrange(middle...)
    return BTree.Child(node: right)
  }

  @inlinable
  init(joining left: BTree.Child, _ right: BTree.Child) {
    self.init(children: [left, right])
  }
}

extension BTree.Child {
  /// Wraps a node that is not empty.
  @inlinable
  init(node: BTree.Node) {
    lowest =
      node.isLeaf ? Leaf.trimmed(Leaf.bound(of: node.leaf.key(at: 0))) : node.children[0].lowest
    count = node.count
    self.node = node
    updateSummary()
  }
}
