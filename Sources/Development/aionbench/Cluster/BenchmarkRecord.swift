import AionModel
import AionRPC
import Synchronization

/// The record that is written and read: a role, always with the same name.
///
/// Each write sets another connection limit. A write that changes nothing would cost less than a
/// `Put` of the other service, which makes a new revision in any case.
final class BenchmarkRecord: Sendable {
  let name = "benchmark-role-0001"
  private let changes = Atomic<UInt32>(0)

  /// The bytes of a change in the log. The other service stores a value of the same size.
  var bytes: [UInt8] { nextChange().encoded() }

  /// All changes have the same size: the limit is from 2^21 to 2^28, which are four bytes as a
  /// varint.
  func nextChange() -> CommandBatch {
    let number = changes.wrappingAdd(1, ordering: .relaxed).oldValue
    return CommandBatch(
      .upsertRole(
        ClusterRoleDescriptor(name: name, connectionLimit: 1 << 21 + number % (1 << 27))))
  }

  func write(to plane: RemoteControlPlane) async throws {
    guard try await plane.propose(nextChange()).hasChanges else {
      throw BenchmarkFailure("a write changed nothing")
    }
  }

  func read(from plane: RemoteControlPlane) async throws {
    guard try await !plane.answer(to: .roleNamed(name)).roles.isEmpty else {
      throw BenchmarkFailure("aiond does not know the role that was written")
    }
  }
}
