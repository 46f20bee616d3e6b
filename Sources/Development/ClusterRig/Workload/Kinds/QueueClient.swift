import AionMetadata
import AionModel
import AionPlane
import Synchronization

/// Pushes behind the last key of a queue, and pops its first key.
///
/// Both transactions read with a limit of one. Two pushes at the same time choose the same key, so
/// only the check of the range behind the last key keeps one from overwriting the other.
final class QueueClient: KeyClient {
  let name = "queue"
  private let queue = Keyspace<Int>("chaos/queue/").keyed(by: Int.self)
  private let checker = Mutex(QueueChecker())

  func step(_ number: Int, as worker: KeyWorker) async throws {
    // Three pushes and three pops, so that the queue is short, and sometimes empty.
    if number % 6 < 3 { try await push(as: worker) } else { _ = try await pop(as: worker) }
  }

  func finish(as worker: KeyWorker) async throws {
    while true {
      let (result, item) = try await pop(as: worker)
      guard result == .acknowledged else { throw WrongAnswer("a pop was not acknowledged") }
      if item == nil { return }
    }
  }

  private func push(as worker: KeyWorker) async throws {
    let item = checker.withLock { $0.beginPush() }
    let (result, _) = await worker.write {
      try await worker.plane.atomically { edit in
        let last = try await edit.keys(queue, reversed: true, limit: 1).first ?? 0
        try edit.put(item, at: last + 1, in: queue)
      }
    }
    try checker.withLock { try $0.endPush(of: item, result) }
  }

  private func pop(as worker: KeyWorker) async throws -> (WriteResult, item: Int?) {
    let pop = checker.withLock { $0.beginPop() }
    let (result, answer) = await worker.write {
      try await worker.plane.atomically { edit -> Int? in
        guard let first = try await edit.list(queue, limit: 1).first else { return nil }
        try edit.delete(first.key, from: queue)
        return first.value
      }
    }
    let item = answer.flatMap { $0 }
    try checker.withLock { try $0.endPop(pop, result, item: item) }
    return (result, item)
  }
}

/// Checks that each item leaves a queue once, and in the order of the pushes.
///
/// Only pushes that do not overlap have an order. A pop that is under way, or whose outcome is
/// unknown, may have taken an item that nobody has seen. So each such pop excuses one missing item.
package struct QueueChecker: Sendable {
  /// Counts the beginnings of calls. An item is the moment at which its push began.
  private var moment = 0
  /// The items that were neither refused nor popped.
  private var offered = Set<Int>()
  /// The offered items that were acknowledged, each with the newest moment at that time.
  private var acknowledged: [Int: Int] = [:]
  private var openPops = 0

  private let isOrdered: Bool

  /// - Parameter isOrdered: Without it, an item may overtake another.
  package init(isOrdered: Bool = true) { self.isOrdered = isOrdered }

  /// - Returns: The item to push.
  package mutating func beginPush() -> Int {
    moment += 1
    offered.insert(moment)
    return moment
  }

  package mutating func endPush(of item: Int, _ result: WriteResult) throws {
    switch result {
    case .acknowledged: if offered.contains(item) { acknowledged[item] = moment }
    case .refused:
      guard offered.remove(item) != nil else {
        throw WrongAnswer("item \(item) was popped, but its push was refused")
      }
    case .unknown: break
    }
  }

  /// - Returns: The pop, for `endPop`.
  package mutating func beginPop() -> Int {
    moment += 1
    openPops += 1
    return moment
  }

  /// - Parameter item: Nil if the queue was empty, or the pop was not acknowledged.
  package mutating func endPop(_ pop: Int, _ result: WriteResult, item: Int?) throws {
    if result != .unknown { openPops -= 1 }
    guard result == .acknowledged else { return }
    if let item {
      guard offered.remove(item) != nil else {
        throw WrongAnswer("item \(item) was popped twice, or never pushed")
      }
      acknowledged[item] = nil
      guard isOrdered else { return }
    }
    let passed = acknowledged.filter { $0.value < item ?? pop }.keys.sorted()
    guard passed.count <= openPops else {
      let found = item.map { "item \($0)" } ?? "no item"
      throw WrongAnswer("a pop found \(found), but \(passed) were pushed before")
    }
  }
}
