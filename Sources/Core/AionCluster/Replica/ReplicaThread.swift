/// A thread that runs a member: the event loop of its connections to the other members, so that
/// neither receiving nor sending a message wakes a second thread.
///
/// The member blocks the thread while its disk works, so nothing else that is urgent may run there.
/// The thread must run until the member is closed. It must not run `body` before `run` has
/// returned.
package protocol ReplicaThread: Sendable {
  /// Runs `body` on the thread, soon.
  func run(_ body: @escaping @Sendable () -> Void)

  /// Runs `body` on the thread after a pause, in which the thread does its other work.
  func run(after pause: Duration, _ body: @escaping @Sendable () -> Void)
}
