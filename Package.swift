// swift-tools-version: 6.2
import PackageDescription

let strict: [SwiftSetting] = [
  .swiftLanguageMode(.v6),
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("InternalImportsByDefault"),
  .enableUpcomingFeature("MemberImportVisibility"),
  .treatAllWarnings(as: .error),
]
// SwiftPM looks for tests in an index of their modules, which needs nothing of the system's.
let ownIndex = SwiftSetting.unsafeFlags(["-index-ignore-system-modules"])
let optimized = strict + [ownIndex]
// For code that only drives other programs. The second flag saves a second type check.
let driver = strict + [.unsafeFlags(["-Onone", "-no-emit-module-separately-wmo"])]
// For test modules that compute little themselves (Docs/Decisions/0001-tests-run-in-release.md).
let unoptimized = driver + [ownIndex]
// For copies with planted mistakes. The tests of the originals check exclusive access.
let mutated = [SwiftSetting.unsafeFlags(["-enforce-exclusivity=unchecked"])]

let logging = Target.Dependency.product(name: "Logging", package: "swift-log")
let argumentParser = Target.Dependency.product(
  name: "ArgumentParser", package: "swift-argument-parser")
let nioCore = Target.Dependency.product(name: "NIOCore", package: "swift-nio")
let nioPosix = Target.Dependency.product(name: "NIOPosix", package: "swift-nio")
let nioEmbedded = Target.Dependency.product(name: "NIOEmbedded", package: "swift-nio")
let nioSSL = Target.Dependency.product(name: "NIOSSL", package: "swift-nio-ssl")

// In the order of the layers (Docs/Architecture.md): a target names only what stands above it here.
let package = Package(
  name: "aion-cluster",
  platforms: [.macOS(.v15)],
  products: [
    .library(name: "AionCluster", targets: ["AionCluster"]),
    // For those who run their own state machine in a hostile world.
    .library(
      name: "AionSimulation",
      targets: ["AionModel", "AionWire", "AionLog", "AionNode", "AionHistory", "AionSimulation"]),
    // For those who ask a control plane over the network.
    .library(name: "AionRPC", targets: ["AionRPC"]),
    // For those who have a process's disk and clock fail; loaded before it, linked by nobody.
    .library(name: "HostileSystem", type: .dynamic, targets: ["CHostileSystem"]),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
    .package(url: "https://github.com/apple/swift-configuration", from: "1.4.0", traits: []),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
    .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
    .package(url: "https://github.com/apple/swift-system", from: "1.8.1"),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
  ],
  targets: [
    // Vocabulary
    .target(name: "AionModel", swiftSettings: strict),
    .target(name: "AionWire", swiftSettings: strict),
    .target(name: "AionText", swiftSettings: strict),
    .target(name: "AionHash", swiftSettings: strict),
    .systemLibrary(
      name: "CLZ4", pkgConfig: "liblz4",
      providers: [.apt(["liblz4-dev"]), .brew(["lz4"])]),
    .target(name: "CCRC32C"),
    .systemLibrary(name: "CJemalloc"),
    .systemLibrary(
      name: "CSQLite", pkgConfig: "sqlite3",
      providers: [.apt(["libsqlite3-dev"]), .brew(["sqlite"])]),
    .systemLibrary(name: "CEpoll"),
    .systemLibrary(name: "CLinuxFiles"),
    .systemLibrary(name: "CWallClock"),

    // Decisions
    .target(name: "AionRaft", dependencies: ["AionModel", "AionWire"], swiftSettings: strict),
    .target(
      name: "AionCatalog", dependencies: ["AionModel", "AionWire", "CWallClock"],
      swiftSettings: strict),
    .target(
      name: "AionPlacement", dependencies: ["AionModel", "AionText", "AionCatalog"],
      swiftSettings: strict),
    .target(name: "AionHistory", dependencies: ["AionModel", "AionText"], swiftSettings: strict),

    // Durability
    .target(
      name: "AionLog", dependencies: ["AionModel", "AionWire", "AionRaft", "CLZ4", "CCRC32C"],
      swiftSettings: strict),

    // Runtime
    .target(
      name: "AionNode",
      dependencies: ["AionModel", "AionWire", "AionRaft", "AionCatalog", "AionLog"],
      swiftSettings: strict),

    // Façade
    .target(
      name: "AionCluster",
      dependencies: [
        "AionModel", "AionRaft", "AionCatalog", "AionPlacement", "AionLog", "AionNode",
        .target(name: "CLinuxFiles", condition: .when(platforms: [.linux])),
      ],
      swiftSettings: strict),

    .target(
      name: "AionSimulation",
      dependencies: [
        "AionModel", "AionWire", "AionRaft", "AionCatalog", "AionPlacement", "AionHistory",
        "AionLog", "AionNode",
      ],
      swiftSettings: strict),

    // Service
    .target(
      name: "AionRPC",
      dependencies: [
        "AionModel", "AionWire", "AionText", "CCRC32C", "AionCatalog",
        nioCore, nioPosix, nioSSL,
      ],
      swiftSettings: strict),

    .target(
      name: "AionPostgres",
      dependencies: [
        "AionModel", "AionText", "AionHash", "AionCatalog", "AionRPC", "CSQLite",
        nioCore, nioPosix, nioSSL,
      ],
      swiftSettings: strict),

    .target(
      name: "AionConfiguration",
      dependencies: [
        "AionModel", "AionText", "AionPlacement",
        .product(name: "Configuration", package: "swift-configuration"),
        .product(name: "SystemPackage", package: "swift-system"),
      ],
      swiftSettings: strict),

    .target(name: "AionOutput", swiftSettings: strict),

    // Server
    .target(
      name: "AionServer",
      dependencies: [
        "AionModel", "AionWire", "AionText", "AionRaft", "AionCatalog", "AionPlacement", "AionLog",
        "AionNode", "AionCluster", "AionRPC", "AionPostgres", "AionOutput", logging,
        nioCore, nioPosix, nioSSL, .product(name: "NIOHTTP1", package: "swift-nio"),
      ],
      swiftSettings: strict),

    // Programs, with the libraries that only programs and tests use
    .target(name: "AionFields", dependencies: ["AionModel", "AionCatalog"], swiftSettings: strict),
    .target(
      name: "AionRaftTranscript", dependencies: ["AionModel", "AionText", "AionRaft"],
      swiftSettings: driver),
    .executableTarget(
      name: "raft-transcript",
      dependencies: ["AionOutput", "AionRaftTranscript", argumentParser],
      swiftSettings: driver),
    .target(
      name: "PostgresCapture", dependencies: ["AionText", "AionCluster"], swiftSettings: driver),
    .target(
      name: "CrashRig",
      dependencies: [
        "AionModel", "AionRaft", "AionCatalog", "AionLog", "AionNode", "AionCluster",
        "AionOutput",
      ],
      swiftSettings: driver),
    .target(
      name: "AionRaftExplorer", dependencies: ["AionModel", "AionRaft"], swiftSettings: strict),
    .executableTarget(
      name: "raft-explore",
      dependencies: [
        "AionModel", "AionRaft", "AionOutput", "AionRaftExplorer", "AionRaftTranscript",
        argumentParser,
      ],
      swiftSettings: driver),
    .executableTarget(
      name: "aiond",
      dependencies: [
        "AionModel", "AionText", "AionPlacement", "AionLog", "AionCluster", "AionRPC",
        "AionPostgres", "AionConfiguration", "AionOutput", "AionServer", "CJemalloc",
        argumentParser, logging,
        .product(name: "UnixSignals", package: "swift-service-lifecycle"),
      ],
      swiftSettings: strict),
    .executableTarget(
      name: "aionctl",
      dependencies: [
        "AionModel", "AionText", "AionCatalog", "AionRPC", "AionOutput", "AionFields",
        argumentParser,
      ],
      swiftSettings: strict),
    .target(name: "CHostileSystem"),
    .target(
      name: "ClusterRig",
      dependencies: ["AionModel", "AionCatalog", "AionHistory", "AionRPC", "AionServer"],
      swiftSettings: strict),
    .executableTarget(
      name: "cluster",
      dependencies: [
        "AionOutput", "AionServer", "ClusterRig", "aiond", "aionctl", argumentParser,
      ],
      swiftSettings: driver),
    .executableTarget(
      name: "two-nodes",
      dependencies: ["AionRPC", "AionOutput", "ClusterRig", "aiond", argumentParser],
      swiftSettings: driver),
    .executableTarget(
      name: "chaos",
      dependencies: [
        "AionHistory", "AionOutput", "ClusterRig", "aiond", "aionctl", argumentParser,
      ],
      swiftSettings: driver),
    .executableTarget(
      name: "crash",
      dependencies: ["AionModel", "AionCluster", "AionOutput", "CrashRig", argumentParser],
      swiftSettings: driver),
    .executableTarget(
      name: "quickstart",
      dependencies: [
        "AionModel", "AionLog", "AionCluster", "AionOutput", "CrashRig", "PostgresCapture",
        argumentParser,
      ],
      swiftSettings: driver),
    .executableTarget(
      name: "aionbench",
      dependencies: [
        "AionModel", "AionWire", "AionRaft", "AionCatalog", "AionPlacement", "AionCluster",
        "AionRPC", "AionPostgres", "AionOutput", "AionServer", "ClusterRig", "aiond",
        argumentParser, nioCore, nioEmbedded, nioSSL,
        .target(name: "CEpoll", condition: .when(platforms: [.linux])),
      ],
      swiftSettings: strict),
    .executableTarget(
      name: "aionsim",
      dependencies: ["AionModel", "AionSimulation", "AionOutput", argumentParser],
      swiftSettings: strict),
    .target(
      name: "AionInspection",
      dependencies: [
        "AionModel", "AionWire", "AionText", "AionRaft", "AionCatalog", "AionLog", "AionNode",
        "AionCluster", "AionFields",
      ],
      swiftSettings: strict),
    .executableTarget(
      name: "aionlog",
      dependencies: [
        "AionModel", "AionCatalog", "AionLog", "AionCluster", "AionOutput", "AionFields",
        "AionInspection", argumentParser,
      ],
      swiftSettings: strict),
    .executableTarget(
      name: "aionhistory",
      dependencies: ["AionModel", "AionHistory", "AionOutput", argumentParser],
      swiftSettings: strict),

    // Tests, and what they share
    .target(name: "StockTools", path: "Tests/StockTools", swiftSettings: driver),
    .target(
      name: "ErrorSamples", dependencies: ["AionModel"], path: "Tests/ErrorSamples",
      swiftSettings: driver),
    .testTarget(
      name: "AionModelTests", dependencies: ["AionModel", "ErrorSamples"],
      swiftSettings: unoptimized),
    .testTarget(name: "AionWireTests", dependencies: ["AionWire"], swiftSettings: unoptimized),
    .testTarget(name: "AionTextTests", dependencies: ["AionText"], swiftSettings: unoptimized),
    .testTarget(
      name: "AionRaftTests",
      dependencies: ["AionModel", "AionWire", "AionRaft", "AionRaftTranscript", "StockTools"],
      swiftSettings: unoptimized),
    .testTarget(
      name: "AionRaftExplorerTests",
      dependencies: ["AionModel", "AionRaft", "AionRaftExplorer", "AionRaftTranscript"],
      swiftSettings: optimized),
    // Copies of modules with mistakes in them: Docs/Decisions/0006-mutants.md
    .executableTarget(name: "mutate", path: "Tests/Mutation/Tool", swiftSettings: driver),
    .plugin(
      name: "Mutants", capability: .buildTool(), dependencies: ["mutate"],
      path: "Tests/Mutation/Plugin"),
    .testTarget(
      name: "RaftMutantTests", dependencies: ["AionModel", "AionWire"],
      exclude: ["Mutants.txt"], swiftSettings: mutated + [ownIndex], plugins: ["Mutants"]),
    .target(
      name: "WorldMutants",
      dependencies: ["AionModel", "AionWire", "AionHistory", "CLZ4", "CCRC32C"],
      path: "Tests/WorldMutants", exclude: ["Mutants.txt"],
      swiftSettings: mutated, plugins: ["Mutants"]),
    .testTarget(
      name: "WorldMutantTests", dependencies: ["WorldMutants"], swiftSettings: optimized),
    .testTarget(
      name: "AionCatalogTests",
      dependencies: [
        "AionModel", "AionWire", "AionCatalog", "AionFields", "ErrorSamples", "StockTools",
      ],
      swiftSettings: unoptimized),
    .testTarget(
      name: "AionPlacementTests", dependencies: ["AionModel", "AionCatalog", "AionPlacement"],
      swiftSettings: unoptimized),
    .testTarget(
      name: "AionHistoryTests", dependencies: ["AionModel", "AionHistory", "aionhistory"],
      swiftSettings: unoptimized),
    .testTarget(
      name: "AionLogTests",
      dependencies: [
        "AionModel", "AionWire", "CCRC32C", "AionRaft", "AionCatalog", "AionLog", "AionCluster",
        "AionInspection", "aionlog",
      ],
      swiftSettings: unoptimized),
    .testTarget(
      name: "AionNodeTests",
      dependencies: [
        "AionModel", "AionWire", "AionRaft", "AionCatalog", "AionLog", "AionNode", "StockTools",
      ],
      swiftSettings: optimized),
    .testTarget(
      name: "AionClusterTests",
      dependencies: [
        "AionModel", "AionWire", "AionRaft", "AionCatalog", "AionLog", "AionNode", "AionCluster",
      ],
      swiftSettings: unoptimized),
    .testTarget(
      name: "AionSimulationTests",
      dependencies: [
        "AionModel", "AionWire", "AionRaft", "AionPlacement", "AionLog", "AionNode",
        "AionSimulation",
        "aionsim",
      ],
      swiftSettings: optimized),
    .testTarget(
      name: "AionRPCTests",
      dependencies: [
        "AionModel", "AionWire", "AionCatalog", "AionRPC", "ClusterRig", "StockTools", "aionctl",
        "two-nodes", nioCore, nioPosix,
      ],
      swiftSettings: unoptimized),
    .testTarget(
      name: "AionPostgresTests",
      dependencies: [
        "AionModel", "AionHash", "AionCatalog", "AionRPC", "AionPostgres", "ClusterRig",
        "StockTools", "aiond", "aionctl", nioCore, nioPosix, nioEmbedded,
      ],
      swiftSettings: unoptimized),
    .testTarget(
      name: "AionOutputTests",
      dependencies: [
        "AionCluster", "AionRPC", "AionOutput", "ClusterRig", "aiond", "aionctl", "aionlog",
        "aionhistory", "aionsim", "aionbench", "chaos", "cluster", "crash", "quickstart",
        "raft-explore", "raft-transcript", "two-nodes",
      ],
      swiftSettings: unoptimized),
    .testTarget(
      name: "AionConfigurationTests",
      dependencies: ["AionModel", "AionText", "AionPlacement", "AionConfiguration"],
      swiftSettings: unoptimized),
    .testTarget(
      name: "AionServerTests",
      dependencies: [
        "AionModel", "AionWire", "AionRaft", "AionCatalog", "AionLog", "AionNode", "AionCluster",
        "AionRPC", "AionServer", "ClusterRig", "StockTools", "aiond", "aionctl", "cluster", "chaos",
        logging, nioCore, nioPosix, nioSSL,
      ],
      swiftSettings: unoptimized),
    .testTarget(
      name: "CrashTests", dependencies: ["AionCluster", "CrashRig", "crash"],
      swiftSettings: unoptimized),
    .testTarget(
      name: "PostgresCaptureTests", dependencies: ["AionCluster", "PostgresCapture"],
      swiftSettings: unoptimized),
    .testTarget(
      name: "AionInspectionTests",
      dependencies: [
        "AionModel", "AionRaft", "AionCatalog", "AionLog", "AionNode", "AionCluster",
        "AionFields", "AionInspection",
      ],
      swiftSettings: unoptimized),
    .testTarget(name: "ReadmeTests", dependencies: ["AionCluster"], swiftSettings: unoptimized),
    // Outside the package, like the programs that still use these names.
    .testTarget(
      name: "FormerNamesTests", dependencies: ["AionModel", "AionRaft"], packageAccess: false,
      swiftSettings: unoptimized),
    .testTarget(name: "TidyTests", swiftSettings: optimized),
  ]
)

// `tools/test core` leaves out what speaks to a network: most of what takes long to build.
if Context.environment["AION_TESTS"] == "core" {
  let network = ["swift-nio", "swift-nio-ssl", "swift-service-lifecycle"]
  var leftOut: Set<String> = []
  for target in package.targets {
    let isLeftOut = target.dependencies.contains { dependency in
      switch dependency {
      case .productItem(_, let package, _, _): package.map(network.contains) ?? false
      case .targetItem(let name, _), .byNameItem(let name, _): leftOut.contains(name)
      @unknown default: false
      }
    }
    if isLeftOut { leftOut.insert(target.name) }
  }
  package.targets.removeAll { leftOut.contains($0.name) }
  package.products.removeAll { $0.name == "AionRPC" }
}

// `tools/test only MODULE…` builds no other tests.
if let names = Context.environment["AION_TESTS"], names != "core" {
  let named = names.split(separator: ",").map(String.init)
  package.targets.removeAll { $0.type == .test && !named.contains($0.name) }
}
