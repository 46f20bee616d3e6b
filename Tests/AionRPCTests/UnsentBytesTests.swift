#if os(Linux)
  import AionRPC
  import Foundation
  import NIOCore
  import NIOPosix
  import Testing

  @Suite("What a connection leaves to the kernel")
  struct UnsentBytesTests {
    @Test("It holds one chunk that is not sent, so that a steady reader shows its progress")
    func oneChunk() async throws {
      let loop = MultiThreadedEventLoopGroup.singleton.any()
      let limit = loop.makePromise(of: SocketOptionValue.self)
      let server = try await ServerBootstrap(group: loop).accepting(atMost: 1)
        .childChannelInitializer { channel in
          channel.getOption(.tcpOption(.init(rawValue: TCP_NOTSENT_LOWAT))).cascade(to: limit)
          return channel.eventLoop.makeSucceededVoidFuture()
        }
        .bind(host: "127.0.0.1", port: 0).get()
      let client = try await ClientBootstrap(group: loop)
        .connect(to: try #require(server.localAddress)).get()
      #expect(Int(try await limit.futureResult.get()) == MemoryBudget.chunkLength)
      try await client.close()
      try await server.close()
    }
  }
#endif
