extension OrderedTree {
  /// Stores `value` under `key`, and returns the value that it replaces.
  @discardableResult
  @inlinable
  package mutating func updateValue(_ value: Value, forKey key: Key) -> Value? {
    var replaced: Value?
    if let sibling = root.update(value, forKey: key, replaced: &replaced) {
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
    root.changeValue(forKey: key, change)
  }
}

extension OrderedTree.Node {
  @inlinable
  mutating func changeValue(
    forKey key: Key, _ change: (inout Value) -> Void
  ) -> Bool {
    guard isLeaf else {
      return children[childIndex(for: key)].node.changeValue(forKey: key, change)
    }
    let index = lowerBound(of: key)
    guard index < entries.count, entries[index].key == key else { return false }
    change(&entries[index].value)
    return true
  }

  /// - Returns: The right half of this node if it had to be split. The parent must insert it.
  @inlinable
  mutating func update(
    _ value: Value, forKey key: Key, replaced: inout Value?
  ) -> OrderedTree.Child? {
    guard isLeaf else { return updateChild(value, forKey: key, replaced: &replaced) }
    let index = lowerBound(of: key)
    if index < entries.count, entries[index].key == key {
      replaced = exchange(&entries[index].value, with: value)
      return nil
    }
    entries.insert(OrderedTree.Entry(key: key, value: value), at: index)
    return entries.count > Self.maximumEntries ? splitLeaf() : nil
  }

  @inlinable
  mutating func updateChild(
    _ value: Value, forKey key: Key, replaced: inout Value?
  ) -> OrderedTree.Child? {
    let index = childIndex(for: key)
    let sibling = children[index].node.update(value, forKey: key, replaced: &replaced)
    if key < children[index].lowest { children[index].lowest = key }
    if let sibling {
      children[index].count += 1 - sibling.count
      children.insert(sibling, at: index + 1)
      return children.count > Self.maximumChildren ? splitInner() : nil
    }
    if replaced == nil { children[index].count += 1 }
    return nil
  }

  @inlinable
  mutating func splitLeaf() -> OrderedTree.Child {
    let middle = entries.count / 2
    let right = OrderedTree.Node(entries: Array(entries[middle...]))
    entries.removeSubrange(middle...)
    return OrderedTree.Child(node: right)
  }

  @inlinable
  mutating func splitInner() -> OrderedTree.Child {
    let middle = children.count / 2
    let right = OrderedTree.Node(children: Array(children[middle...]))
    children.removeSubrange(middle...)
    return OrderedTree.Child(node: right)
  }

  @inlinable
  init(joining left: OrderedTree.Child, _ right: OrderedTree.Child) {
    self.init(children: [left, right])
  }
}

extension OrderedTree.Child {
  /// Wraps a node that is not empty.
  @inlinable
  init(node: OrderedTree.Node) {
    lowest = node.isLeaf ? node.entries[0].key : node.children[0].lowest
    count = node.count
    self.node = node
  }
}
