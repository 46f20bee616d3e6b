import NIOCore
import NIOPosix

/// Runs work whose time grows with the catalog or with a request, such as lists and forecasts.
///
/// It has threads of its own. Heartbeats need the event loops and Swift's global executor, and
/// neither of these interrupts a long job for a short one.
package final class BulkExecutor: TaskExecutor {
  package static let shared = BulkExecutor()

  private let threads = NIOThreadPool(numberOfThreads: max(2, min(8, System.coreCount)))

  private init() { threads.start() }

  package func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    threads.submit { _ in job.runSynchronously(on: self.asUnownedTaskExecutor()) }
  }
}
