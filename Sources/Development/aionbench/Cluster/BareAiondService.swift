import AionRPC
import ClusterRig
import Foundation

/// The same three `aiond`, with a client that works like `h2load` for the other service: one thread
/// sends prepared requests to the leader, and only checks that each gets a successful answer. So
/// the figures are those of the service, not of the client.
///
/// Writes have no session, because the other service does not detect repeated requests either.
struct BareAiondService: MeasuredService {
  let rig: ClusterRig
  let record: BenchmarkRecord
  /// Whether each client is a task, as with the shipped client.
  var hasTasks = false

  var name: String { hasTasks ? "aiond, bare with tasks" : "aiond, bare" }
  var processes: [Int32] { rig.processIdentifiers }

  func run(
    _ request: ServiceRequest, by clients: ClientNumbers, for seconds: Int
  ) async throws -> ServiceFigures {
    try await run(request, at: rig.leader(), by: clients, for: seconds)
  }

  /// The same without a question to any member but the leader.
  func run(
    _ request: ServiceRequest, at leader: Int, by clients: ClientNumbers, for seconds: Int
  ) async throws -> ServiceFigures {
    let before = try await applied(at: leader)
    let load = BareLoad(
      operation: { operation(for: request) }, port: rig.addresses[leader - 1].port,
      security: rig.security, clients: clients, seconds: Double(seconds), hasTasks: hasTasks)
    let latencies = try await withCheckedThrowingContinuation { continuation in
      Thread.detachNewThread { continuation.resume(with: Result { try load.run() }) }
    }
    let grown = try await applied(at: leader) - before
    // The log also has the entries of requests that were in flight at the end.
    guard request == .read || grown >= latencies.count else {
      throw BenchmarkFailure("aiond answered \(latencies.count) writes and applied \(grown)")
    }
    return ServiceFigures(latencies: latencies, in: Double(seconds))
  }

  private func operation(for request: ServiceRequest) -> AionRPC.Operation {
    switch request {
    case .write: .propose(record.nextChange())
    case .read: .read(.roleNamed(record.name), .linearizable)
    }
  }

  /// The last entry that a member has applied.
  func applied(at number: Int) async throws -> Int {
    guard let index = await rig.metric("aion_raft_applied_index", of: number) else {
      throw BenchmarkFailure("aiond shows no metrics")
    }
    return Int(index)
  }
}
