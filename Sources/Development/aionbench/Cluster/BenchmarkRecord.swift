import AionModel
import AionRPC
import Synchronization

/// The record that is written and read: a role, or a key of the metadata; always with the same
/// name.
///
/// Each write sets another connection limit. A write that changes nothing would cost less than a
/// `Put` of the other service, which makes a new revision in any case.
final class BenchmarkRecord: Sendable {
  let name = "benchmark-role-0001"
  private let changes = Atomic<UInt32>(0)

  /// The value of the key; nil for a role. Random letters, which do not compress by themselves.
  private let value: [UInt8]?

  init(isMetadata: Bool = false) {
    var generator = SplitMix64(seed: 1)
    value = isMetadata ? (0..<256).map { _ in .random(in: 97...122, using: &generator) } : nil
  }

  /// The value that the other service stores: the same one, or as many bytes as a change of the
  /// role takes in the log.
  var bytes: [UInt8] { value ?? nextChange().encoded() }

  /// All changes have the same size: the limit is from 2^21 to 2^28, which are four bytes as a
  /// varint.
  func nextChange() -> CommandBatch {
    if let value { return CommandBatch(.putMetadata(Array(name.utf8), value: value)) }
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
