import AionMetadata
import AionModel
import AionPlane
import Synchronization

/// Adds jobs, and picks them from an index.
///
/// A worker takes a job by changing its state, and deletes it afterwards. So a job comes out twice
/// if the index keeps an old entry, or if the commit does not check the picked key. A job is lost
/// if the index lacks its entry.
final class PickingClient: KeyClient {
  private struct Job: Codable {
    let item: Int
    var isTaken = false
  }

  private static let jobs = Keyspace<Job>("chaos/jobs/").keyed(by: Int.self)
  private static let byState = jobs.index(Field("isTaken", \.isTaken), Field("item", \.item))

  let name = "jobs"
  private let checker = Mutex(QueueChecker(isOrdered: false))
  private let isBuilt = Atomic(false)

  func step(_ number: Int, as worker: KeyWorker) async throws {
    if !isBuilt.load(ordering: .relaxed) {
      try await worker.plane.createIndex(Self.byState)
      isBuilt.store(true, ordering: .relaxed)
    }
    if number % 6 < 3 { try await add(as: worker) } else { _ = try await take(as: worker) }
  }

  func finish(as worker: KeyWorker) async throws {
    try await worker.plane.createIndex(Self.byState)
    while true {
      let (result, item) = try await take(as: worker)
      guard result == .acknowledged else { throw WrongAnswer("a pick was not acknowledged") }
      if item == nil { break }
    }
    if let flaw = try await worker.plane.snapshot().flawOfIndexes { throw WrongAnswer(flaw) }
  }

  private func add(as worker: KeyWorker) async throws {
    let item = checker.withLock { $0.beginPush() }
    let (result, _) = await worker.write {
      try await worker.plane.put(Job(item: item), at: item, in: Self.jobs)
    }
    try checker.withLock { try $0.endPush(of: item, result) }
  }

  private func take(as worker: KeyWorker) async throws -> (WriteResult, item: Int?) {
    let pop = checker.withLock { $0.beginPop() }
    let (result, answer) = await worker.write {
      try await worker.plane.atomically { edit -> Int? in
        guard let job = try await edit.pick(from: Self.byState.within(false)) else { return nil }
        return try await edit.update(job.key, in: Self.jobs) { $0.isTaken = true }?.item
      }
    }
    let item = answer.flatMap { $0 }
    try checker.withLock { try $0.endPop(pop, result, item: item) }
    if let item { _ = await worker.write { try await worker.plane.delete(item, from: Self.jobs) } }
    return (result, item)
  }
}
