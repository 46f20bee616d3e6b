import AionPostgres
import AionSQL
import NIOCore
import NIOPosix
import Synchronization

/// A loopback server that accepts every login and answers statements as the test directs.
final class ScriptedPrimary: Sendable {
  private struct State {
    var rows: [PrimarySession.Row]
    var refusal: PostgresError?
    var isSilent = false
    var connections: [any Channel] = []
    var questions = 0
  }

  private let state: Mutex<State>
  private let listener = Mutex<(any Channel)?>(nil)

  init(rows: [PrimarySession.Row]) async throws {
    state = Mutex(State(rows: rows))
    let channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .childChannelInitializer { [weak self] channel in
        channel.eventLoop.makeCompletedFuture {
          if let self { try channel.pipeline.syncOperations.addHandler(Handler(self)) }
        }
      }
      .bind(host: "127.0.0.1", port: 0).get()
    listener.withLock { $0 = channel }
  }

  var target: String {
    let port = listener.withLock { $0?.localAddress?.port } ?? 0
    return "host=127.0.0.1 port=\(port) user=aion sslmode=disable"
  }

  /// The number of logins so far.
  var count: Int { state.withLock { $0.connections.count } }

  /// Whether a client that logged in is still connected.
  var isConnected: Bool { state.withLock { $0.connections.contains { $0.isActive } } }

  /// The number of statements so far.
  var questions: Int { state.withLock { $0.questions } }

  /// Refuses further logins with this error; nil accepts them again.
  var refusal: PostgresError? {
    get { state.withLock { $0.refusal } }
    set { state.withLock { $0.refusal = newValue } }
  }

  /// Stops or resumes answering.
  var isSilent: Bool {
    get { state.withLock { $0.isSilent } }
    set { state.withLock { $0.isSilent = newValue } }
  }

  /// Closes all open connections.
  func hangUp() async throws {
    for channel in state.withLock({ $0.connections }) { try? await channel.close() }
  }

  func close() async throws {
    try await hangUp()
    try await listener.withLock { $0 }?.close()
  }

  private func answer(_ message: FrontendMessage, on channel: any Channel) -> [BackendMessage] {
    state.withLock { state in
      switch message {
      case .startup:
        state.connections.append(channel)
        if state.isSilent { return [] }
        if let refusal = state.refusal { return [.error(refusal.fatal)] }
        return [.authentication(.okay), .readyForQuery(.idle)]
      case .query:
        state.questions += 1
        if state.isSilent { return [] }
        return state.rows.map { .textRow($0) } + [
          .commandComplete("SELECT"), .readyForQuery(.idle),
        ]
      default: return []
      }
    }
  }

  private final class Handler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let server: ScriptedPrimary
    private var decoder = FrontendDecoder()

    init(_ server: ScriptedPrimary) { self.server = server }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      decoder.append(unwrapInboundIn(data).readableBytesView)
      var writer = MessageWriter()
      while let message = try? decoder.next() {
        for answer in server.answer(message, on: context.channel) { writer.write(answer) }
      }
      context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: writer.bytes)), promise: nil)
    }
  }
}
