import AionCluster
import NIOCore
import NIOPosix

/// The event loop of a member. The member's own work and its connections to other members share
/// this thread.
final class ReplicaLoop: ReplicaThread {
  private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
  let loop: any EventLoop

  init() { loop = group.any() }

  func run(_ body: @escaping @Sendable () -> Void) { loop.execute(body) }

  func run(after pause: Duration, _ body: @escaping @Sendable () -> Void) {
    loop.scheduleTask(in: TimeAmount(pause), body)
  }

  /// Ends the thread. No task may be left on it.
  func close() async { try? await group.shutdownGracefully() }
}
