import AionModel

/// The sizes of the shards that a host leads, and which of them the control plane lacks.
///
/// They travel in the requests that wait, so they cost no request of their own, and one at a time
/// keeps them in order.
struct SizeReports: Sendable {
  private var reported: [ShardKey: ByteCount] = [:]
  private var unsent: Set<ShardKey> = []
  /// From the wish for all sizes until the last of them has arrived.
  private var isSendingAll = false

  /// - Parameter size: Nil if the host does not lead the shard, or its engine does not say.
  mutating func note(_ size: ByteCount?, of shard: ShardKey) {
    guard let size = size.map({ max($0, .zero) }) else {
      if !reported.isEmpty { reported[shard] = nil }
      return
    }
    if let old = reported[shard], abs(size.bytes - old.bytes) <= old.bytes / 8 { return }
    reported[shard] = size
    unsent.insert(shard)
  }

  mutating func add(to request: inout HostRequest) {
    for shard in unsent.sorted().prefix(HostRequest.reportLimit) {
      unsent.remove(shard)
      request.sizes[shard] = reported[shard]
    }
    request.hasSentAllSizes = isSendingAll && unsent.isEmpty
  }

  /// - Parameter answer: Nil if the request may not have arrived.
  mutating func finish(_ request: HostRequest, with answer: HostAnswer?) {
    guard let answer else {
      // The next request may go to another leader, which has none of the earlier ones.
      return unsent.formUnion(isSendingAll ? Array(reported.keys) : Array(request.sizes.keys))
    }
    if request.hasSentAllSizes { isSendingAll = false }
    guard answer.wantsSizes, !isSendingAll else { return }
    isSendingAll = true
    unsent.formUnion(reported.keys)
  }
}
