import AionNode
import AionRPC

extension Envelope {
  /// Chunks of snapshots have their own connection, so that heartbeats do not wait for them.
  var lane: Hello.Lane {
    if case .snapshotChunk = body { .snapshots } else { .messages }
  }
}
