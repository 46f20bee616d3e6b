import AionRPC
import ClusterRig
import Synchronization

/// Three `aiond` on loopback, with the shipped client. Each connection has a session.
struct AiondService: MeasuredService {
  let name = "aiond"
  let rig: ClusterRig
  let record: BenchmarkRecord
  /// The only member that the clients ask; by default they know all.
  var member: Int?

  var processes: [Int32] { rig.processIdentifiers }

  func run(
    _ request: ServiceRequest, by clients: ClientNumbers, for seconds: Int
  ) async throws -> ServiceFigures {
    let planes = (0..<clients.connections).map { rig.benchmarkClient($0, of: member) }
    let start = Mutex<ContinuousClock.Instant?>(nil)
    let record = record
    let latencies = try await withThrowingTaskGroup(of: [UInt32].self) { group in
      // Connections and sessions are made before the measurement begins, as for the other service.
      for (number, plane) in planes.enumerated() {
        if number >= 32 { _ = try await group.next() }
        group.addTask {
          try await record.write(to: plane); return []
        }
      }
      try await group.waitForAll()
      let deadline = ContinuousClock.now + .seconds(seconds)
      start.withLock { $0 = deadline - .seconds(seconds) }
      for number in 0..<clients.tasks {
        let plane = planes[number % planes.count]
        group.addTask { try await Self.ask(plane, record, request, until: deadline) }
      }
      return try await group.reduce(into: []) { $0 += $1 }
    }
    let elapsed = start.withLock { $0.map { ContinuousClock.now - $0 } } ?? .seconds(seconds)
    await withTaskGroup { group in
      for plane in planes { group.addTask { await plane.close() } }
    }
    return ServiceFigures(latencies: latencies, in: elapsed.seconds)
  }

  private static func ask(
    _ plane: RemoteControlPlane, _ record: BenchmarkRecord, _ request: ServiceRequest,
    until deadline: ContinuousClock.Instant
  ) async throws -> [UInt32] {
    var latencies: [UInt32] = []
    var before = ContinuousClock.now
    while before < deadline {
      switch request {
      case .write: try await record.write(to: plane)
      case .read: try await record.read(from: plane)
      }
      let after = ContinuousClock.now
      latencies.append(UInt32(clamping: Int((after - before).seconds * 1_000_000)))
      before = after
    }
    return latencies
  }
}
