import AionCatalog
import AionModel
import AionOutput
import AionRPC

extension Sheet {
  /// Adds the column `sealed` if any of the shards is, because its leader is then only its last
  /// one.
  ///
  /// - Parameter shards: One for each row.
  func showingSeals(
    of shards: [ShardKey], on plane: RemoteControlPlane
  ) async throws(ClusterError) -> Sheet {
    guard try await plane.supports(ShardLeadership.kind.level) else { return self }
    let sealed = Set(try await plane.ask(SealQuery()).map(\.key))
    guard shards.contains(where: sealed.contains) else { return self }
    StandardError.print(
      "aionctl: warning: a sealed shard has no leader; aionctl shards list --problems says why")
    var sheet = self
    sheet.add(column: "sealed", shards.map { .flag(sealed.contains($0)) })
    return sheet
  }
}
