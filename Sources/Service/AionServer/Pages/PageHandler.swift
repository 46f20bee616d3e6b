#if HTTP
  import NIOCore
  import NIOHTTP1

  /// Answers the requests of one connection in order.
  final class PageHandler: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let source: PageServer.Source
    private var head: HTTPRequestHead?
    private var isAnswering = false
    /// The client has closed its sending side, but may still wait for an answer.
    private var hasEndedSending = false
    /// Completes once the newest answer has been passed to the operating system.
    private var written: EventLoopFuture<Void>?

    init(_ source: @escaping PageServer.Source) { self.source = source }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      switch unwrapInboundIn(data) {
      case .head(let head): self.head = head
      case .body:
        // No page accepts a request with a body.
        head?.method = .POST
      case .end:
        guard let head else { return }
        self.head = nil
        isAnswering = true
        answer(head, context: context)
      }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
      switch event {
      case is IdleStateHandler.IdleStateEvent: context.close(promise: nil)
      case ChannelEvent.inputClosed:
        hasEndedSending = true
        if !isAnswering { closeOnceWritten(context) }
      default: break
      }
    }

    private func closeOnceWritten(_ context: ChannelHandlerContext) {
      guard let written else { return context.close(promise: nil) }
      let channel = context.channel
      written.whenComplete { _ in channel.close(promise: nil) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
      context.close(promise: nil)
    }

    private func answer(_ head: HTTPRequestHead, context: ChannelHandlerContext) {
      guard head.method == .GET || head.method == .HEAD else {
        let page = Page(status: .methodNotAllowed, body: "only GET and HEAD\n")
        return write(page, to: head, context: context)
      }
      let path = String(head.uri.prefix { $0 != "?" })
      let bound = NIOLoopBound((handler: self, context: context), eventLoop: context.eventLoop)
      let loop = context.eventLoop
      Task { [source] in
        let page = await source(path)
        loop.execute {
          bound.value.handler.write(page, to: head, context: bound.value.context)
        }
      }
    }

    private func write(_ page: Page, to head: HTTPRequestHead, context: ChannelHandlerContext) {
      guard context.channel.isActive else { return }
      let body = ByteBuffer(string: page.body)
      let isLast = !head.isKeepAlive || hasEndedSending
      var headers = HTTPHeaders()
      headers.add(name: "content-type", value: page.type)
      headers.add(name: "content-length", value: "\(body.readableBytes)")
      headers.add(name: "connection", value: isLast ? "close" : "keep-alive")
      if page.status == .methodNotAllowed { headers.add(name: "allow", value: "GET, HEAD") }
      let response = HTTPResponseHead(
        version: head.version, status: .init(statusCode: page.status.rawValue), headers: headers)
      context.write(wrapOutboundOut(.head(response)), promise: nil)
      if head.method != .HEAD {
        context.write(wrapOutboundOut(.body(.byteBuffer(body))), promise: nil)
      }
      let end = context.eventLoop.makePromise(of: Void.self)
      written = end.futureResult
      // Set before the end is written, because the client's next request may arrive during the
      // write.
      isAnswering = false
      if isLast { closeOnceWritten(context) }
      context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: end)
    }
  }
#endif
