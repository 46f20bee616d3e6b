public import AionRPC
import NIOCore

extension StoreServer {
  /// Drops all messages from and to other nodes, or ends that: a partition, to try.
  public func setCutOff(_ isCutOff: Bool) {
    engine.loop.execute { engine.runner.value.isCutOff = isCutOff }
  }

  /// Has syncs and answers wait for ever, as on a disk that hangs; or only those of one shard.
  public func hang(only shard: ShardID? = nil) {
    change { $0.isHung = { shard ?? $0.shard == $0.shard } }
  }

  /// Has all calls of the engine throw.
  public func fail() { change { $0.hasFailed = true } }

  /// Has each sync take so much longer.
  public func slowDown(by time: Duration) { change { $0.slowness = time } }

  /// Ends these three faults.
  public func heal() { change { $0 = Sickness() } }

  private func change(_ edit: @escaping @Sendable (inout Sickness) -> Void) {
    engine.loop.execute { edit(&engine.runner.value.sickness) }
  }
}

/// Faults of a node that stays alive, to try.
struct Sickness {
  struct Failure: Error {}

  var isHung: (ShardKey) -> Bool = { _ in false }
  var hasFailed = false
  var slowness = Duration.zero
}
