import AionModel
import NIOCore

/// Sends an answer whose length is not known, part by part. The connection ends with the answer.
///
/// Each part waits until the socket has taken it. So a slow reader holds back the task that makes
/// the parts, and the server keeps at most one part for it.
struct ReplyStream: Sendable {
  typealias Rest = @Sendable (ReplyStream) async -> Void

  let connection: NIOLoopBound<WebConnection>
  let loop: any EventLoop

  /// Sends the head and the body of `reply`, and then the parts that `rest` makes.
  func run(_ reply: Reply, then rest: Rest) async {
    await withCheckedContinuation { (task: CheckedContinuation<Void, Never>) in
      loop.execute {
        connection.value.beginStream(of: reply)
        task.resume()
      }
    }
    if (try? await send(reply.body)) != nil { await rest(self) }
    loop.execute { connection.value.endStream() }
  }

  /// - Throws: `cancelled` if the connection has ended.
  func send(_ part: ReplyBody) async throws(ClusterError) {
    // An empty chunk would end the answer.
    guard part.count > 0 else { return }
    let isSent = await withCheckedContinuation { (task: CheckedContinuation<Bool, Never>) in
      guard !loop.inEventLoop else { return connection.value.send(part: part, resuming: task) }
      loop.execute { connection.value.send(part: part, resuming: task) }
    }
    guard isSent else { throw .cancelled }
  }
}
