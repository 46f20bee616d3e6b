import AionSQL
import NIOCore

// A replication stream: messages flow both ways until one side ends it.

extension PostgresHandler {
  func perform(
    _ command: ReplicationCommand, by session: Session, _ rights: SessionRights,
    _ source: any PostgresSource,
    _ context: ChannelHandlerContext
  ) {
    if case .start(let request) = command {
      return stream(request, to: session, rights, source, context)
    }
    let process = session.key.process
    wait(context) { [shared] in
      await shared.perform(command, by: process, with: rights, source)
    } then: { handler, context, opened in
      if let snapshot = opened.snapshot { handler.snapshot = snapshot }
      handler.finished(opened.outcome, context)
    }
  }

  private func stream(
    _ request: ReplicationCommand.StreamRequest, to session: Session, _ rights: SessionRights,
    _ source: any PostgresSource, _ context: ChannelHandlerContext
  ) {
    var client = SlotStatus.Stream(
      process: session.key.process, user: session.user.name,
      application: (try? session.settings.value(of: "application_name")) ?? "")
    client.address = context.remoteAddress?.ipAddress
    let channel = context.channel
    let stream = ReplicationStream(
      request, for: client, source, shared.slots, shared.meters, silence: shared.limits.silence
    ) { bytes in
      try await rights.checkMayFollow(source)
      try await channel.send(bytes).get()
    }
    self.stream = stream
    watch(stream, context)
    let bound = NIOLoopBound((handler: self, context: context), eventLoop: context.eventLoop)
    let loop = context.eventLoop
    task = Task { [shared] in
      let failure = await stream.run()
      shared.saveSlots()
      loop.execute { bound.value.handler.ended(failure, bound.value.context) }
    }
  }

  /// Probes a silent client, and closes the connection if it does not answer. The timer does not
  /// wait for writes, because the client may have stopped reading.
  private func watch(_ stream: ReplicationStream, _ context: ChannelHandlerContext) {
    let time = TimeAmount(shared.limits.silence / 4)
    _ = context.eventLoop.assumeIsolated().scheduleTask(in: time) { [weak self] in
      guard let self, self.stream === stream, !isOver else { return }
      do throws(PostgresError) {
        let question = try stream.question()
        if !question.isEmpty {
          context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: question)), promise: nil)
        }
        watch(stream, context)
      } catch {
        end(with: error, context)
      }
    }
  }

  /// - Parameter failure: nil if the client ended the stream or cancelled the command.
  private func ended(_ failure: PostgresError?, _ context: ChannelHandlerContext) {
    // Set by the client's `copyDone`.
    let isRequested = isWaiting
    stream = nil
    task = nil
    isWaiting = false
    guard !isOver else { return }
    if let failure {
      finished(.failed(failure), context)
    } else {
      finished(isRequested ? .streamed : .failed(.cancelled), context)
    }
    process(context)
  }

  func handle(
    _ message: FrontendMessage, during stream: ReplicationStream, _ context: ChannelHandlerContext
  ) throws(PostgresError) {
    switch message {
    case .copyData(let bytes):
      guard let answer = stream.handle(bytes) else {
        task?.cancel()
        return
      }
      guard !answer.isEmpty else { return }
      context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: answer)), promise: nil)
    case .copyDone:
      // The client's next messages wait until the stream has ended.
      isWaiting = true
      task?.cancel()
    case .copyFail, .terminate: end(with: nil, context)
    case .flush, .sync: break
    default: throw .unexpectedMessage
    }
  }
}
