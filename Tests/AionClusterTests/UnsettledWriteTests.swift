import AionCluster
import AionLog
import Dispatch
import Testing

@Suite("An embedded write without an outcome", .timeLimit(.minutes(5)))
struct UnsettledWriteTests {
  private let numbers = Keyspace<Int>("n/")

  @Test("After a failed sync, the awaited reads that the write could affect fail, and no others")
  func failedSync() async throws {
    let disk = InMemoryDisk()
    let plane = try await DurableControlPlane.open(on: disk)
    try await plane.atomically { edit in
      try edit.put(await edit.get("b", from: numbers) ?? 2, at: "b", in: numbers)
    }
    disk.faults.failsSync = true
    await #expect(throws: ClusterError.self) { try await plane.put(1, at: "a", in: numbers) }
    // This one does not reach the log.
    await #expect(throws: ClusterError.self) { try await plane.put(3, at: "b", in: numbers) }
    let failure = try await #require(throws: ClusterError.self) {
      try await plane.get("a", from: numbers)
    }
    #expect(failure.message.contains("could affect this read"))
    await #expect(throws: failure) { try await plane.list(numbers).first { _ in true } }
    await #expect(throws: failure) {
      try await plane.atomically { try await $0.get("a", from: numbers) }
    }
    #expect(try await plane.get("b", from: numbers) == 2)
    #expect(try await plane.atomically { try await $0.get("b", from: numbers) } == 2)
    #expect(try await plane.nodes().isEmpty)
    #expect(try plane.snapshot().get("a", from: numbers) == nil)
    #expect(try plane.read { $0.applied } == plane.snapshot().applied)
    await plane.close()
  }

  @Test("A cancelled write returns while the log is held up, and a read then waits for it")
  func queued() async throws {
    let plane = try await DurableControlPlane.open(on: InMemoryDisk())
    try await plane.put(0, at: "a", in: numbers)
    let (holding, held) = AsyncStream<Void>.makeStream()
    let release = DispatchSemaphore(value: 0)
    let block: @Sendable () -> Void = { release.wait() }
    Task(executorPreference: plane.executor) {
      held.yield()
      block()
    }
    _ = await holding.first { _ in true }
    let write = Task { try await plane.put(1, at: "a", in: numbers) }
    while plane.status().queuedWrites == 0 { await Task.yield() }
    write.cancel()
    await #expect(throws: ClusterError.cancelled) { try await write.value }
    let impatient = Task { try await plane.get("a", from: numbers) }
    impatient.cancel()
    await #expect(throws: ClusterError.cancelled) { try await impatient.value }
    #expect(try await plane.get("b", from: numbers) == nil)
    async let read = plane.get("a", from: numbers)
    release.signal()
    #expect(try await read == 1)
    await plane.close()
  }
}
