public import AionModel

/// The latest changes, for subscribers that have fallen behind.
///
/// Both the number of commands and their size are limited. The oldest changes are dropped first.
public struct ChangeHistory: Sendable {
  private struct Slot: Sendable {
    var change: Change?
    var encodedSize = ByteCount.zero
  }

  /// The history has all changes from this index on.
  public private(set) var start: LogIndex
  /// The number of changes that are kept.
  public private(set) var count = 0
  /// A ring whose size is a power of two. The oldest change is at `head`.
  private var slots = [Slot()]
  private var head = 0
  /// The index of the newest change, also if it was dropped.
  private var last: LogIndex
  private var commandCount = 0
  private var size = ByteCount.zero
  private let limit: Int
  private let sizeLimit: ByteCount

  /// - Parameters:
  ///   - index: The last index that the state includes. The history begins with the one after it.
  ///   - limit: The maximum number of commands.
  ///   - size: The maximum total size when encoded. The newest change is always kept.
  public init(
    after index: LogIndex, limit: Int = 65_536, size: ByteCount = .mebibytes(16)
  ) {
    start = index.next
    last = index
    self.limit = limit
    sizeLimit = size
  }

  /// Appends a change, and drops the oldest ones if a limit is exceeded.
  ///
  /// - Parameter encodedSize: The encoded size of the change's batch.
  /// - Precondition: The change's index is above the indexes of all earlier changes.
  public mutating func append(_ change: consuming Change, encodedSize: ByteCount = .zero) {
    let index = change.index
    precondition(index > last, "change \(index) after \(last)")
    last = index
    commandCount += change.batch.commands.count
    size += encodedSize
    while count > 0, commandCount > limit || size > sizeLimit { dropOldest() }
    if count == slots.count { grow() }
    slots[slot(at: count)] = Slot(change: change, encodedSize: encodedSize)
    count += 1
    if commandCount > limit { dropOldest() }
  }

  /// The first changes at `index` and after it, at most `limit`.
  ///
  /// - Throws: `compacted` if some of them may be dropped already.
  public func changes(
    from index: LogIndex, limit: Int = .max
  ) throws(ClusterError) -> ArraySlice<Change> {
    guard index >= start else { throw .compacted(asked: index, oldest: start) }
    // A copy: a slice would share the ring, and the next change would have to copy all of it.
    return (place(of: index)..<count).prefix(limit).compactMap { slots[slot(at: $0)].change }[...]
  }

  private func slot(at place: Int) -> Int { (head + place) & (slots.count - 1) }

  private mutating func dropOldest() {
    guard let oldest = slots[head].change.take() else {
      preconditionFailure("no change at \(head)")
    }
    commandCount -= oldest.batch.commands.count
    size -= slots[head].encodedSize
    start = oldest.index.next
    head = slot(at: 1)
    count -= 1
  }

  private mutating func grow() {
    var larger: [Slot] = []
    larger.reserveCapacity(2 * slots.count)
    larger += slots[head...]
    larger += slots[..<head]
    larger += repeatElement(Slot(), count: slots.count)
    slots = larger
    head = 0
  }

  /// The number of kept changes before `index`.
  private func place(of index: LogIndex) -> Int {
    var low = 0
    var high = count
    while low < high {
      let middle = (low + high) / 2
      let found = slots[slot(at: middle)].change?.index ?? index
      if found < index { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
