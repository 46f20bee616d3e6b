/// A binary heap that gives its least element first.
@usableFromInline
package struct MinimumHeap<Element: Comparable> {
  /// The least is the first, and the others are in no order.
  @usableFromInline package var elements: [Element] = []

  @inlinable package var count: Int { elements.count }

  @inlinable
  package init() {}

  @inlinable
  package init(_ elements: [Element]) {
    self.elements = elements
    for index in stride(from: elements.count / 2 - 1, through: 0, by: -1) { sink(index) }
  }

  @inlinable
  package mutating func insert(_ element: Element) {
    elements.append(element)
    rise(elements.count - 1)
  }

  /// nil when it is empty.
  @inlinable
  package mutating func removeFirst() -> Element? {
    guard let last = elements.popLast() else { return nil }
    guard let first = elements.first else { return last }
    elements[0] = last
    sink(0)
    return first
  }

  @inlinable
  mutating func rise(_ start: Int) {
    var index = start
    while index > 0 {
      let parent = (index - 1) / 2
      guard elements[index] < elements[parent] else { return }
      elements.swapAt(index, parent)
      index = parent
    }
  }

  @inlinable
  mutating func sink(_ start: Int) {
    var index = start
    while true {
      let left = 2 * index + 1
      guard left < elements.count else { return }
      let right = left + 1
      let child = right < elements.count && elements[right] < elements[left] ? right : left
      guard elements[child] < elements[index] else { return }
      elements.swapAt(index, child)
      index = child
    }
  }
}

extension MinimumHeap: Sendable where Element: Sendable {}
