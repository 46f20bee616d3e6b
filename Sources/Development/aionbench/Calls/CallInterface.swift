import ArgumentParser

/// How `aionbench calls` reaches the keys. Each interface has a table of its own.
enum CallInterface: String, CaseIterable, ExpressibleByArgument {
  case embedded, swift, http, aionctl
  /// `aiond` and `aionctl`, beside those of another release.
  case released

  var title: String {
    switch self {
    case .embedded: "embedded"
    case .swift: "the Swift client, beside gRPC"
    case .http: "HTTP, beside the JSON gateway"
    case .aionctl: "aionctl, beside etcdctl"
    case .released: "two releases"
    }
  }

  /// The rows, in the order of their measurement: after the loading, the deletion removes the keys,
  /// and the import begins with an empty server.
  var calls: [Call] {
    let reads: [Call] = [.get, .readFour, .keyPage, .valuePage, .count, .allValues]
    return switch self {
    case .embedded, .swift:
      [.load] + reads + [.oneKey, .put, .delete, .memory, .opening, .deletion]
    case .http: [.load] + reads + [.oneKey, .put, .delete, .memory, .deletion]
    case .aionctl: reads + [.put, .delete, .snapshot, .deletion, .import]
    case .released: [.opening, .import]
    }
  }

  /// With a million keys, a table beside etcd takes several minutes.
  var defaultKeys: Int {
    switch self {
    case .embedded, .released: CallWorkload.defaultCount
    case .swift, .http, .aionctl: 200_000
    }
  }
}
