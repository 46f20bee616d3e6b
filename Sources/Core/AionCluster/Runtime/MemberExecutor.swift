import Dispatch

/// Runs tasks on the thread of a lone member, between its log batches. A task that writes from
/// there wakes no thread, and no thread has to be woken for its answer.
final class MemberExecutor: TaskExecutor {
  private let queue: MemberQueue

  init(_ queue: MemberQueue) { self.queue = queue }

  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    do { try queue.submit(.run(job, self)) } catch {
      // The member's thread ends. Its tasks must go on all the same.
      DispatchQueue.global().async { self.run(job) }
    }
  }

  func run(_ job: UnownedJob) { job.runSynchronously(on: asUnownedTaskExecutor()) }
}
