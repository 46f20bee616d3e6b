import AionCluster
import AionLog
import AionModel
import AionNode
import AionRaft
import Foundation
import Synchronization
import Testing

@Suite("A member that fails", .timeLimit(.minutes(5)))
struct FaultOrderTests {
  /// Looks at the member between its failure and the call of `failed`, where a busy machine may
  /// hold its thread.
  private final class Witness: PlainDelegate {
    let plane = Mutex<ReplicatedControlPlane?>(nil)
    let faultsWhileReadOnly = AsyncStream.makeStream(of: NodeFault?.self)

    func leadershipChanged(_ leadership: NodeLeadership) {
      guard let plane = plane.withLock({ $0 }), case .readOnly = plane.status().storage.health
      else { return }
      faultsWhileReadOnly.continuation.yield(plane.fault)
    }

    func failed(_ fault: NodeFault) { faultsWhileReadOnly.continuation.finish() }
    func send(_ envelopes: [Envelope]) {}
    func membershipChanged(_ membership: Membership) {}
    func refused(_ refusal: Refused) {}
    func warned(_ fault: LogFault) {}
  }

  @Test("Its fault is known as soon as its status says that it is read-only")
  func faultWithStatus() async throws {
    let (folder, witness) = (try DataFolder(), Witness())
    let identity = LogIdentity(cluster: 7, replica: 1, nodeName: "a")
    let plane = try await ReplicatedControlPlane.open(
      at: folder.path,
      configuration: ReplicaConfiguration(
        identity: identity, beginning: .bootstrap([1]), tick: .milliseconds(20)),
      delegate: witness)
    witness.plane.withLock { $0 = plane }
    #expect(plane.fault == nil)
    try FileManager.default.moveItem(atPath: "\(folder.path)/log", toPath: "\(folder.path)/gone")
    var seen: [Bool] = []
    for await fault in witness.faultsWhileReadOnly.stream { seen.append(fault != nil) }
    #expect(seen == [true])
    await plane.close()
    witness.plane.withLock { $0 = nil }
    withExtendedLifetime(folder) {}
  }
}
