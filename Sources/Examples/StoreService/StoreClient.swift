public import AionRPC
import NIOCore
import NIOPosix
public import StoreEngine

/// A client of the store. It finds leaders with a `ShardRouter`.
public struct StoreClient: Sendable {
  /// A write was sent, and no answer says whether it has taken effect.
  public struct OutcomeUnknown: Error {}

  private let table: TableKey
  private let router: ShardRouter
  private let loop: any EventLoop
  private let calls: NIOLoopBound<Calls>

  public init(of table: TableKey, routedBy router: ShardRouter) async throws {
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    (self.table, self.router, self.loop) = (table, router, loop)
    calls = try await loop.submit { NIOLoopBound(Calls(on: loop), eventLoop: loop) }.get()
  }

  /// - Parameter mayRepeat: Whether a write may take effect twice. A read always may.
  /// - Returns: The row's value after the operation.
  /// - Throws: `OutcomeUnknown`; a `ClusterError` if nothing was done.
  public func perform(
    _ operation: RowOperation, within limit: Duration = .seconds(30), mayRepeat: Bool = false
  ) async throws -> String? {
    let (key, isRead) = (operation.key, operation == .get(operation.key))
    return try await router.withLeader(
      of: table, key: Array(key.utf8), within: limit, mayRepeat: isRead || mayRepeat
    ) { route in
      // The router cancels the wait when the shard gets another leader.
      let reply = loop.makePromise(of: RowReply.self)
      loop.execute { calls.value.send(operation, by: route, reply: reply) }
      let answer = try await withTaskCancellationHandler {
        try await reply.futureResult.get()
      } onCancel: {
        reply.succeed(.unknown)
      }
      switch answer {
      case .value(let value): return value
      case .notLeader: throw ShardRouter.NotDone()
      case .unknown: throw OutcomeUnknown()
      }
    }
  }
}

/// The requests that wait for their replies.
private final class Calls {
  private typealias Call = (
    address: String, reply: EventLoopPromise<RowReply>, timer: Scheduled<Void>
  )

  private let loop: any EventLoop
  private var links: Links?
  private var waiting: [UInt64: Call] = [:]
  private var last: UInt64 = 0

  init(on loop: any EventLoop) {
    self.loop = loop
    let own = NIOLoopBound(self, eventLoop: loop)
    links = Links(on: loop) { packet, _ in
      if case .reply(let id, let reply) = packet { own.value.finish(id, with: reply) }
    }
    links?.closed = { [self] address in
      for (id, call) in waiting where call.address == address { finish(id, with: .unknown) }
    }
  }

  func send(_ operation: RowOperation, by route: ShardRoute, reply: EventLoopPromise<RowReply>) {
    last += 1
    let id = last
    links?.channel(to: route.address).assumeIsolated().whenComplete { [self] connection in
      guard case .success(let channel) = connection, channel.isActive else {
        return reply.fail(ShardRouter.NotDone("\(route.address) takes no connection"))
      }
      let timer = loop.assumeIsolated().scheduleTask(in: .seconds(3)) {
        self.finish(id, with: .unknown)
      }
      waiting[id] = (route.address, reply, timer)
      channel.send(.request(id, route.shard, operation))
    }
  }

  private func finish(_ id: UInt64, with reply: RowReply) {
    guard let call = waiting.removeValue(forKey: id) else { return }
    call.timer.cancel()
    call.reply.succeed(reply)
  }
}
