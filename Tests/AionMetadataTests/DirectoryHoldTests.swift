import AionServer
import Foundation
import ServerSupport
import Testing

@Suite("Holds in a directory", .timeLimit(.minutes(5)))
final class DirectoryHoldTests: Sendable {
  private let owners = Keyspace<HoldOwner>("owner/")
  private let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path

  init() throws {
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
  }

  deinit { try? FileManager.default.removeItem(atPath: folder) }

  /// Closes the directory under a holder, which so cannot hand over.
  private func abandonHold(
    ttl: Duration, then body: @escaping @Sendable () async throws -> Void = {}
  ) async throws {
    let plane = try await DurableControlPlane.open(at: "\(folder)/data")
    await #expect(throws: ClusterError.closed) {
      try await plane.whileHolding("job", in: self.owners, ttl: ttl) { _ in
        await plane.close()
        while !Task.isCancelled { await Task.yield() }
        try await Task { try await body() }.value
      }
    }
  }

  /// A timer never ends early, so no machine is too slow for a lower bound.
  private func timeToTake(in name: String) async throws -> Duration {
    try await withDurableControlPlane(at: "\(folder)/\(name)") { plane in
      try await ContinuousClock().measure {
        try await plane.whileHolding("job", in: owners, ttl: .hour) { _ in }
      }
    }
  }

  @Test("The next opening takes it at once")
  func reopened() async throws {
    try await abandonHold(ttl: .hour)
    try await withDurableControlPlane(at: "\(folder)/data") { plane in
      let former = try #require(try await plane.metadata(Array("owner/job".utf8)))
      #expect(
        try await plane.whileHolding("job", in: owners, ttl: .hour) { $0.index } > former.index)
    }
  }

  @Test("A copy of the directory waits for the TTL")
  func copied() async throws {
    try await abandonHold(ttl: .seconds(3))
    try FileManager.default.copyItem(atPath: "\(folder)/data", toPath: "\(folder)/copy")
    #expect(try await timeToTake(in: "copy") >= .seconds(3))
  }

  @Test("Its fences grow across a restore, also beyond those that the backup lacks")
  func restored() async throws {
    let fence = try await withDurableControlPlane(at: "\(folder)/data") { plane in
      try await plane.backup(to: "\(folder)/backup")
      return try await plane.whileHolding("job", in: owners, ttl: .hour) { $0.index }
    }
    _ = try await DurableControlPlane.restore("\(folder)/backup", into: "\(folder)/new")
    let next = try await withDurableControlPlane(at: "\(folder)/new") { plane in
      try await plane.whileHolding("job", in: owners, ttl: .hour) { $0.index }
    }
    #expect(next > fence)
  }

  @Test("The next opening waits while the former body still runs in this process")
  func stillRunning() async throws {
    try await abandonHold(ttl: .seconds(3)) {
      let time = try await self.timeToTake(in: "data")
      #expect(time >= .seconds(3))
    }
  }
}
