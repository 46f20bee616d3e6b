import AionRPC
import Synchronization
import TestSupport
import Testing

@Suite("A client's listing and its pin", .timeLimit(.minutes(5)))
struct ListingPinTests {
  private final class Counter: Sendable {
    let count = Atomic(0)

    func next() -> Int { count.add(1, ordering: .relaxed).newValue }
  }

  private let texts = Keyspace<String>("t/")
  private let shared = SharedPlane()
  private let pins = PinnedStates()

  /// A page has two of these three keys.
  init() {
    shared.apply(CommandBatch(.raiseFeatureLevel(to: .newest)))
    for key in ["a", "b", "c"] { shared.apply(CommandBatch(Self.put(key, length: 600_000))) }
  }

  private static func put(_ key: String, length: Int = 0) -> Command {
    .putMetadata(
      Array("t/\(key)".utf8), value: Array("\"\(String(repeating: "x", count: length))\"".utf8))
  }

  private func letRest(for seconds: Int) {
    for _ in 0..<seconds { pins.review { shared.snapshot } }
  }

  /// - Parameter afterAnswer: Runs before the client gets the answer to a query.
  private func withClient(
    sleep: @escaping @Sendable (Duration) async -> Void = { _ in await untilCancelled() },
    afterAnswer: @escaping @Sendable () -> Void = {},
    _ body: (RemoteControlPlane) async throws -> Void
  ) async throws {
    let server = OperationServer(SharedReplica(plane: shared, replica: 1, pins: pins))
    let endpoint = try await Endpoint.start(
      for: TestHost(1) { request, client, items in
        let response = await server.serve(request, for: client, through: items)
        if request.further is QueryRequest { afterAnswer() }
        return response
      })
    var configuration = RemoteConfiguration(addresses: [endpoint.address], name: "test", seed: 1)
    configuration.timeout = .seconds(300)
    configuration.attemptTimeout = .seconds(300)
    try await body(RemoteControlPlane(configuration, time: { .now }, sleep: sleep))
    await endpoint.close()
  }

  private static let changes: [([Command], goesOn: Bool)] = [
    ([put("a"), .deleteMetadata(Array("t/b".utf8)), .putMetadata([1], value: [])], true),
    ([put("c")], false), ([put("d")], false), ([.deleteMetadata(Array("t/c".utf8))], false),
    ([.deleteMetadata(Array("t/c".utf8)), put("d")], false),
  ]

  @Test("Without its pin, a loop goes on only if the rest is unchanged", arguments: changes)
  func lost(commands: [Command], goesOn: Bool) async throws {
    try await withClient { plane in
      let index = shared.snapshot.applied
      var entries = plane.list(texts).makeAsyncIterator()
      for _ in 1...2 { _ = try await entries.next() }
      shared.apply(CommandBatch(commands))
      letRest(for: PinnedStates.longestRest + 1)
      if goesOn {
        #expect(try await entries.next()?.key == "c")
      } else {
        await #expect(throws: Refusals.listingChanged(index)) { try await entries.next() }
      }
    }
  }

  @Test("A slow loop renews its pin, and stops that when it is left")
  func renewal() async throws {
    let (pauses, ends) = (Counter(), Counter())
    try await withClient { _ in
      letRest(for: PinnedStates.longestRest)
      guard pauses.next() == 3 else { return }
      await untilCancelled()
      _ = ends.next()
    } _: { plane in
      for try await _ in plane.list(texts) {
        try await until { pauses.count.load(ordering: .relaxed) == 3 }
        #expect(pins.count == 1)
        break
      }
      try await until { ends.count.load(ordering: .relaxed) == 1 }
    }
  }

  @Test("A call with a limit begins again, but not for ever", arguments: [2, 3])
  func again(losses: Int) async throws {
    let answers = Counter()
    try await withClient(afterAnswer: {
      // Each attempt has two pages.
      guard case let count = answers.next(), count % 2 == 1, count < 2 * losses else { return }
      shared.apply(
        CommandBatch([Self.put("a", length: 600_000 + count), Self.put("c", length: count)]))
      letRest(for: PinnedStates.longestRest + 1)
    }) { plane in
      let lengths = try? await plane.list(texts, limit: 9).map(\.value.utf8.count)
      #expect(lengths == (losses == 2 ? [600_003, 600_000, 3] : nil))
    }
  }
}
