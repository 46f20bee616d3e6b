/// The walls of the package (Docs/Internals/Architecture.md). A module imports only what stands in
/// a layer below its own.
enum Layers {
  struct Layer: Sendable {
    var name: String
    var modules: Set<String>
    /// Modules of the toolchain and of other packages that may be imported here.
    var outside: Set<String>
  }

  /// From the bottom up. Programs stand above all of them and are known by their manifest kind.
  static let table = [
    Layer(
      name: "vocabulary",
      modules: [
        "AionModel", "AionWire", "AionText", "CLZ4", "CCRC32C", "CJemalloc",
        "CLinuxFiles",
        "CSQLite", "CWallClock", "CSecondProcess",
      ],
      outside: pure),
    Layer(
      name: "decisions",
      modules: [
        "AionRaft", "AionCatalog", "AionPlane", "AionLeadership", "AionPlacement", "AionHistory",
      ],
      outside: pure),
    Layer(name: "durability", modules: ["AionLog", "StoreEngine"], outside: pure),
    Layer(name: "runtime", modules: ["AionNode"], outside: pure),
    Layer(
      name: "system", modules: ["AionFiles", "AionMetadata"],
      outside: pure.union(system)),
    Layer(
      name: "façade", modules: ["AionCluster", "AionInspection", "AionSimulation"],
      outside: pure.union(system)),
    Layer(name: "SQL", modules: ["AionSQL"], outside: pure.union(system)),
    Layer(
      name: "passwords", modules: ["AionPasswords"],
      outside: pure.union(system).union(["Crypto", "CryptoExtras"])),
    Layer(
      name: "service", modules: ["AionRPC", "AionPostgres", "AionOutput"],
      outside: pure.union(system).union([
        "NIOCore", "NIOPosix", "NIOSSL", "SwiftASN1", "Crypto", "ServiceLifecycle",
      ])),
    Layer(
      name: "web", modules: ["AionHTTP"],
      outside: pure.union(system).union([
        "NIOCore", "NIOPosix", "NIOSSL", "NIOHTTP1",
      ])),
    Layer(
      name: "server", modules: ["AionServer", "StoreService"],
      outside: pure.union(system).union([
        "Logging", "NIOCore", "NIOHTTP1", "NIOPosix", "NIOSSL", "CoreMetrics", "ServiceLifecycle",
      ])),
    Layer(
      name: "checks", modules: ["AionEngineChecks"],
      outside: pure.union(system).union(["Logging"])),
    Layer(
      name: "program support",
      modules: [
        "AionRaftTranscript", "AionRaftExplorer", "CrashRig", "PostgresCapture", "ClusterRig",
        "ProgramRig", "StoreRig", "HostsRig", "ShardWorlds",
      ],
      outside: pure.union(system)),
  ]

  /// The only arrows inside a layer.
  static let sideways = [
    Arrow(from: "AionText", to: "AionModel"),
    Arrow(from: "AionPlane", to: "AionCatalog"),
    Arrow(from: "AionLeadership", to: "AionCatalog"),
    Arrow(from: "AionPlacement", to: "AionCatalog"),
    Arrow(from: "AionPlacement", to: "AionPlane"),
    Arrow(from: "AionPlacement", to: "AionLeadership"),
    Arrow(from: "AionInspection", to: "AionCluster"),
    Arrow(from: "AionPostgres", to: "AionRPC"),
    Arrow(from: "ClusterRig", to: "ProgramRig"),
    Arrow(from: "CrashRig", to: "ProgramRig"),
    Arrow(from: "StoreRig", to: "ClusterRig"),
  ]

  struct Arrow: Equatable, Sendable {
    var from: String
    var to: String
  }

  static let programs = Layer(
    name: "programs", modules: [],
    outside: pure.union(system).union([
      "ArgumentParser", "Logging", "UnixSignals", "NIOCore", "NIOSSL",
      "SwiftASN1", "Crypto", "X509",
    ]))

  /// No clock, no files, no threads: what a deterministic module may use.
  private static let pure: Set<String> = [
    "Swift", "Synchronization", "HashTreeCollections", "DequeModule", "OrderedCollections",
    "HeapModule", "BitCollections", "BasicContainers",
  ]

  private static let system: Set<String> = [
    "Foundation", "FoundationEssentials", "Dispatch", "Glibc", "Musl",
    "Darwin",
  ]

  static func rank(of module: String) -> Int? {
    table.firstIndex { $0.modules.contains(module) }
  }

  /// Whether the module is below the façade, where time and chance are arguments.
  static func isDeterministic(_ module: String?) -> Bool { isInLayer(upTo: "runtime", module) }

  /// Whether an application may come to link the module.
  static func isLibrary(_ module: String?) -> Bool { isInLayer(upTo: "façade", module) }

  private static func isInLayer(upTo name: String, _ module: String?) -> Bool {
    guard let own = module.flatMap(rank), let last = table.firstIndex(where: { $0.name == name })
    else { return false }
    return own <= last
  }
}
