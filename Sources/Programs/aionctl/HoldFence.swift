import AionCatalog
import AionModel
import ArgumentParser

/// What `aionctl hold` tells its command, so that the command's writes can depend on the hold.
struct HoldFence {
  /// As it was written on the command line.
  let key: String
  let index: LogIndex
  /// A cluster that is restored from a backup has the same key at the same index.
  let cluster: ClusterID?

  var variables: [String: String] {
    [
      "AION_HOLD_KEY": key, "AION_HOLD_INDEX": "\(index)",
      "AION_HOLD_CLUSTER": cluster?.description ?? "",
    ]
  }

  func condition() throws -> StateCondition {
    .metadata(try [UInt8](argument: key), in: .cluster, hasIndex: index)
  }
}

extension HoldFence {
  init(environment: [String: String]) throws {
    // Index 0 would mean that the key must not exist.
    guard let key = environment["AION_HOLD_KEY"],
      let index = environment["AION_HOLD_INDEX"].flatMap({ UInt64($0) }), index > 0,
      let cluster = environment["AION_HOLD_CLUSTER"].flatMap({ UInt128($0, radix: 16) })
    else {
      throw ValidationError(
        "--fenced needs the variables AION_HOLD_…; run this as: aionctl hold KEY -- COMMAND")
    }
    self.init(key: key, index: LogIndex(index), cluster: ClusterID(cluster))
  }
}
