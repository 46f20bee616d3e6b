// swift-tools-version: 6.2
import Foundation
import PackageDescription

let strict: [SwiftSetting] = [
  .swiftLanguageMode(.v6),
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("InternalImportsByDefault"),
  .enableUpcomingFeature("MemberImportVisibility"),
]
// SwiftPM looks for tests in an index of their modules, which needs nothing of the system's.
let ownIndex = SwiftSetting.unsafeFlags(["-index-ignore-system-modules"])
let optimized = strict + [ownIndex]
// For code that only drives other programs. The second flag saves a second type check.
let driver = strict + [.unsafeFlags(["-Onone", "-no-emit-module-separately-wmo"])]
// For test modules that compute little themselves
// (Docs/Internals/Decisions.md, "Everyday builds are debug builds").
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
let lifecycle = Target.Dependency.product(
  name: "ServiceLifecycle", package: "swift-service-lifecycle")
let signals = Target.Dependency.product(name: "UnixSignals", package: "swift-service-lifecycle")
let metrics = Target.Dependency.product(name: "CoreMetrics", package: "swift-metrics")
let asn1 = Target.Dependency.product(name: "SwiftASN1", package: "swift-asn1")
// A dependent fetches a package unless every use of it names a trait that is off.
let crypto = Target.Dependency.product(
  name: "Crypto", package: "swift-crypto", condition: .when(traits: ["PostgreSQL"]))
let cryptoExtras = Target.Dependency.product(
  name: "CryptoExtras", package: "swift-crypto", condition: .when(traits: ["PostgreSQL"]))
let x509 = Target.Dependency.product(name: "X509", package: "swift-certificates")

// Each list is a folder of Sources. Tests/TidyTests/Rules/Layers.swift says what each may import.

// C, and the libraries of the system.
let system: [Target] = [
  .systemLibrary(
    name: "CLZ4", pkgConfig: "liblz4", providers: [.apt(["liblz4-dev"]), .brew(["lz4"])]),
  .target(name: "CCRC32C"),
  .systemLibrary(name: "CJemalloc"),
  .systemLibrary(
    name: "CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"]), .brew(["sqlite"])]),
  .systemLibrary(name: "CLinuxFiles"),
  .systemLibrary(name: "CWallClock"),
  .target(name: "CHostileSystem"),
  .target(name: "CSecondProcess"),
]

// What an embedder links. It depends on no package.
let core: [Target] = [
  .target(name: "AionModel"),
  .target(name: "AionWire"),
  .target(name: "AionText", dependencies: ["AionModel"]),
  .target(name: "AionRaft", dependencies: ["AionModel", "AionWire"]),
  .target(name: "AionCatalog", dependencies: ["AionModel", "AionWire", "AionText", "CCRC32C"]),
  .target(
    name: "AionPlane",
    dependencies: ["AionModel", "AionWire", "AionCatalog", "CWallClock"]),
  .target(name: "AionLeadership", dependencies: ["AionModel", "AionCatalog"]),
  .target(
    name: "AionPlacement",
    dependencies: ["AionModel", "AionText", "AionCatalog", "AionPlane", "AionLeadership"]),
  .target(
    name: "AionMetadata",
    dependencies: ["AionModel", "AionText", "AionCatalog", "AionPlane", "AionPlacement"]),
  .target(name: "AionLog", dependencies: ["AionModel", "AionWire", "AionRaft", "CLZ4", "CCRC32C"]),
  .target(
    name: "AionNode", dependencies: ["AionModel", "AionWire", "AionRaft", "AionCatalog", "AionLog"]),
  .target(
    name: "AionFiles",
    dependencies: [
      "AionModel", "AionText", .target(name: "CLinuxFiles", condition: .when(platforms: [.linux])),
    ]),
  .target(
    name: "AionCluster",
    dependencies: [
      "AionModel", "AionRaft", "AionCatalog", "AionPlane", "AionPlacement", "AionLog", "AionNode",
      "AionFiles", "AionMetadata", "AionText",
    ]),
  .target(
    name: "AionInspection",
    dependencies: [
      "AionModel", "AionWire", "AionText", "AionRaft", "AionCatalog", "AionPlane", "AionLog",
      "AionNode",
      "AionFiles", "AionCluster", "AionMetadata",
    ]),
]

// Clients and the server.
let service: [Target] = [
  .target(
    name: "AionRPC",
    dependencies: [
      "AionModel", "AionWire", "AionText", "CCRC32C", "AionCatalog", "AionPlane", "AionLeadership",
      "AionPlacement", "AionFiles", "AionMetadata", nioCore, nioPosix, nioSSL, asn1,
      lifecycle,
    ]),
  .target(
    name: "AionPasswords", dependencies: ["AionMetadata", "AionModel", crypto, cryptoExtras]),
  .target(
    name: "AionSQL",
    dependencies: ["AionModel", "AionText", "AionCatalog", "AionMetadata", "CSQLite"]),
  .target(
    name: "AionPostgres",
    dependencies: [
      "AionMetadata", "AionModel", "AionText", "AionCatalog", "AionPlane", "AionRPC", "AionSQL",
      "AionPasswords",
      nioCore,
      nioPosix, nioSSL, crypto, asn1, "AionFiles",
    ]),
  .target(
    name: "AionHTTP",
    dependencies: [
      "AionModel", "AionText", "AionCatalog", "AionPlane", "AionLeadership", "AionPlacement",
      "AionRPC", nioCore,
      "AionMetadata", nioPosix, nioSSL, .product(name: "NIOHTTP1", package: "swift-nio"),
    ]),
  .target(name: "AionOutput", dependencies: ["AionText", "AionFiles"]),
  .target(
    name: "AionServer",
    dependencies: [
      "AionModel", "AionWire", "AionText", "AionRaft", "AionCatalog", "AionPlane", "AionPlacement",
      "AionLog",
      "AionNode", "AionCluster", "AionRPC", "AionOutput", "AionLeadership", logging,
      metrics, lifecycle, nioCore, nioPosix, nioSSL, "AionFiles", "AionMetadata",
      .target(name: "AionSQL", condition: .when(traits: ["PostgreSQL"])),
      .target(name: "AionPostgres", condition: .when(traits: ["PostgreSQL"])),
      .target(name: "AionHTTP", condition: .when(traits: ["HTTP"])),
      .product(name: "NIOHTTP1", package: "swift-nio", condition: .when(traits: ["HTTP"])),
    ]),
]

// What an operator installs.
let programs: [Target] = [
  .executableTarget(
    name: "aiond",
    dependencies: [
      "AionFiles", "AionModel", "AionText", "AionPlacement", "AionLog", "AionCluster", "AionRPC",
      "AionPostgres",
      "AionOutput", "AionServer", "CJemalloc", argumentParser, logging,
      "AionCatalog", "AionPlane", "AionRaft", "AionInspection", signals,
    ]),
  .executableTarget(
    name: "aionctl",
    dependencies: [
      .target(name: "CLinuxFiles", condition: .when(platforms: [.linux])),
      "AionModel", "AionText", "AionCatalog", "AionPlane", "AionLeadership", "AionRPC",
      "AionPasswords",
      "AionOutput", "AionFiles", "AionPlacement", "AionMetadata", "AionLog", "AionNode",
      "AionCluster", "AionInspection", argumentParser, asn1, crypto, x509,
    ]),
  .executableTarget(
    name: "aionlog-cli",
    dependencies: [
      "AionModel", "AionText", "AionCatalog", "AionPlane", "AionLog", "AionCluster", "AionOutput",
      "AionInspection", argumentParser,
    ]),
]

// For testing an engine or a state machine of one's own.
let testing: [Target] = [
  .target(name: "AionHistory", dependencies: ["AionModel", "AionText"]),
  .target(
    name: "AionSimulation",
    dependencies: [
      "AionModel", "AionWire", "AionRaft", "AionCatalog", "AionPlane", "AionPlacement",
      "AionHistory", "AionLog",
      "AionNode", "CSecondProcess",
    ]),
  .target(
    name: "AionEngineChecks", dependencies: ["AionCatalog", "AionMetadata", "AionServer", logging]),
]

// Rigs, explorers and benchmarks.
let development: [Target] = [
  .target(
    name: "ShardWorlds",
    dependencies: [
      "AionModel", "AionRaft", "AionCatalog", "AionLeadership", "AionPlacement", "AionSimulation",
      "StoreEngine",
    ]),
  .executableTarget(
    name: "aionsim",
    dependencies: ["AionModel", "AionSimulation", "ShardWorlds", "AionOutput", argumentParser]),
  .target(
    name: "AionRaftTranscript", dependencies: ["AionModel", "AionText", "AionRaft"],
    swiftSettings: driver),
  .executableTarget(
    name: "raft-transcript", dependencies: ["AionOutput", "AionRaftTranscript", argumentParser],
    swiftSettings: driver),
  .target(name: "AionRaftExplorer", dependencies: ["AionModel", "AionRaft"]),
  .executableTarget(
    name: "raft-explore",
    dependencies: [
      "AionRaft", "AionOutput", "AionRaftExplorer", "AionRaftTranscript",
      argumentParser,
    ], swiftSettings: driver),
  .target(
    name: "CrashRig",
    dependencies: [
      "ProgramRig", "AionModel", "AionRaft", "AionCatalog", "AionLog", "AionNode", "AionCluster",
      "AionOutput",
    ], swiftSettings: driver),
  .executableTarget(
    name: "crash",
    dependencies: ["AionModel", "AionCluster", "AionOutput", "CrashRig", argumentParser],
    swiftSettings: driver),
  .target(name: "ProgramRig"),
  .target(
    name: "ClusterRig",
    dependencies: [
      "AionModel", "AionPlane", "AionMetadata", "AionHistory", "AionRPC", "AionServer",
      "ProgramRig",
    ]),
  .target(
    name: "StoreRig",
    dependencies: [
      "AionCatalog", "AionRPC", "AionOutput", "ClusterRig", "StoreEngine", "StoreService",
    ],
    swiftSettings: driver),
  .executableTarget(
    name: "cluster",
    dependencies: [
      "AionText", "AionOutput", "AionServer", "ClusterRig", "aiond", "aionctl", argumentParser,
    ],
    swiftSettings: driver),
  .executableTarget(
    name: "chaos",
    dependencies: [
      "AionModel", "AionHistory", "AionOutput", "ClusterRig", "StoreRig", "aiond", "aionctl",
      argumentParser,
    ],
    swiftSettings: driver),
  .target(
    name: "HostsRig", dependencies: ["AionModel", "AionCatalog", "AionLeadership", "AionPlacement"]),
  .executableTarget(
    name: "aionbench",
    dependencies: [
      "AionModel", "AionWire", "AionCatalog", "AionPlane", "AionPlacement", "AionCluster",
      "AionRPC",
      "AionPostgres", "AionOutput", "AionServer", "ClusterRig", "aiond", argumentParser, nioCore,
      nioSSL,
      "AionText", "AionLeadership", "HostsRig", "StoreRig", "StoreEngine", "StoreService",
      "CSQLite", "aionctl", "AionInspection",
    ]),
]

// Small programs to read and run.
let examples: [Target] = [
  // Outside the package, like an application's engine. The simulator runs it, too.
  .target(
    name: "StoreEngine", dependencies: ["AionModel", "AionLeadership"], packageAccess: false),
  .target(
    name: "StoreService",
    dependencies: ["AionCatalog", "AionRPC", "AionFiles", "StoreEngine", nioCore, nioPosix],
    packageAccess: false),
  .executableTarget(
    name: "sharded-store",
    dependencies: [
      "AionFiles", "AionRPC", "AionServer", "AionOutput", "ClusterRig", "StoreRig", "StoreEngine",
      "StoreService", "AionEngineChecks", "AionText", "aiond", argumentParser, signals,
    ], swiftSettings: driver),
  .target(
    name: "PostgresCapture", dependencies: ["AionText", "AionCluster"], swiftSettings: driver),
  .executableTarget(
    name: "quickstart",
    dependencies: [
      "ProgramRig", "AionModel", "AionLog", "AionCluster", "AionOutput", "CrashRig",
      "PostgresCapture",
      argumentParser,
    ], swiftSettings: driver),
  .executableTarget(
    name: "two-nodes",
    dependencies: ["AionRPC", "AionOutput", "ClusterRig", "aiond", argumentParser],
    swiftSettings: driver),
]

// Tests, and what they share.
let tests: [Target] = [
  .target(name: "CTestDefaults", publicHeadersPath: "."),
  // Every test module depends on this one (below).
  .target(
    name: "TestSupport", dependencies: ["CTestDefaults", "ProgramRig"], swiftSettings: driver),
  .target(name: "StockTools", dependencies: ["TestSupport"], swiftSettings: driver),
  .target(name: "ErrorSamples", dependencies: ["AionModel"], swiftSettings: driver),
  .testTarget(name: "AionModelTests", dependencies: ["AionModel", "ErrorSamples"]),
  .testTarget(name: "AionWireTests", dependencies: ["AionWire"]),
  .testTarget(name: "AionFilesTests", dependencies: ["AionModel", "AionText", "AionFiles"]),
  .testTarget(name: "AionTextTests", dependencies: ["AionModel", "AionText"]),
  .testTarget(
    name: "AionRaftTests",
    dependencies: ["AionModel", "AionWire", "AionRaft", "AionRaftTranscript", "StockTools"]),
  .testTarget(
    name: "AionRaftExplorerTests",
    dependencies: ["AionModel", "AionRaft", "AionRaftExplorer", "AionRaftTranscript"],
    swiftSettings: optimized),
  // Copies of modules with mistakes in them: Tests/Mutation/Plugin/Mutants.swift
  .target(name: "Replacements", path: "Tests/Mutation/Replacements", swiftSettings: driver),
  .executableTarget(
    name: "mutate", dependencies: ["Replacements"], path: "Tests/Mutation/Tool",
    swiftSettings: driver),
  .plugin(
    name: "Mutants", capability: .buildTool(), dependencies: ["mutate"],
    path: "Tests/Mutation/Plugin"),
  .testTarget(
    name: "RaftMutantTests", dependencies: ["AionModel", "AionWire"],
    exclude: ["Mutants.txt"], swiftSettings: mutated + [ownIndex], plugins: ["Mutants"]),
  .target(
    name: "WorldMutants",
    dependencies: [
      "AionModel", "AionWire", "AionText", "AionHistory", "CLZ4", "CCRC32C", "CWallClock",
    ],
    exclude: ["Mutants.txt"], swiftSettings: mutated, plugins: ["Mutants"]),
  .testTarget(name: "WorldMutantTests", dependencies: ["WorldMutants"], swiftSettings: optimized),
  .testTarget(
    name: "AionCatalogTests",
    dependencies: [
      "AionModel", "AionWire", "AionText", "AionCatalog", "AionPlane", "ErrorSamples", "StockTools",
    ]),
  .target(
    name: "SupervisorSupport",
    dependencies: ["AionModel", "AionPlane", "AionLeadership", "AionPlacement"],
    swiftSettings: driver),
  .testTarget(
    name: "AionLeadershipTests",
    dependencies: [
      "AionModel", "AionCatalog", "AionPlane", "AionLeadership", "AionPlacement",
      "AionRaftTranscript",
      "SupervisorSupport", "HostsRig",
    ]),
  .testTarget(
    name: "AionPlacementTests",
    dependencies: ["AionModel", "AionCatalog", "AionPlane", "AionPlacement", "SupervisorSupport"]),
  .testTarget(name: "AionHistoryTests", dependencies: ["AionModel", "AionHistory"]),
  .testTarget(
    name: "AionLogTests",
    dependencies: [
      "AionModel", "AionWire", "CCRC32C", "AionRaft", "AionCatalog", "AionLog", "AionCluster",
      "AionInspection", "aionlog-cli",
    ]),
  .testTarget(
    name: "AionNodeTests",
    dependencies: [
      "AionModel", "AionRaft", "AionCatalog", "AionLog", "AionNode", "StockTools",
    ], swiftSettings: optimized),
  .testTarget(
    name: "AionClusterTests",
    dependencies: [
      "AionModel", "AionWire", "AionRaft", "AionCatalog", "AionPlane", "AionLog", "AionNode",
      "AionCluster",
      "AionInspection",
    ]),
  .testTarget(
    name: "AionSimulationTests",
    dependencies: [
      "AionModel", "AionWire", "AionRaft", "AionCatalog", "AionPlacement", "AionLog", "AionNode",
      "AionSimulation", "ShardWorlds", "aionsim",
    ], swiftSettings: optimized),
  .testTarget(
    name: "AionRPCTests",
    dependencies: [
      "AionModel", "AionWire", "AionPlane", "AionRPC", "ClusterRig", "StockTools", "aionctl",
      "two-nodes", nioCore, nioPosix,
    ]),
  .testTarget(
    name: "AionPostgresTests",
    dependencies: [
      "AionFiles", "AionText", "AionMetadata", "AionModel", "AionCatalog", "AionPlane", "AionRPC",
      "AionPostgres",
      "ClusterRig", "AionSQL",
      "AionPasswords",
      "aiond", "aionctl", nioCore, nioPosix, nioEmbedded, crypto,
    ]),
  .testTarget(
    name: "AionOutputTests",
    dependencies: [
      "AionCluster", "AionRPC", "AionOutput", "ClusterRig", "aiond", "aionctl", "aionlog-cli",
      "aionsim", "aionbench", "chaos", "cluster", "crash", "quickstart", "raft-explore",
      "raft-transcript", "two-nodes", "sharded-store",
    ]),
  .testTarget(
    name: "AionConfigurationTests",
    dependencies: ["AionModel", "AionText", "AionPlacement", "aiond"]),
  .target(
    name: "ServerSupport",
    dependencies: [
      "AionModel", "AionRaft", "AionLog", "AionCluster", "AionRPC", "AionServer", "ClusterRig",
      logging,
    ],
    swiftSettings: driver),
  .testTarget(
    name: "AionHTTPTests",
    dependencies: [
      "AionModel", "AionPlane", "AionPlacement", "AionRPC", "AionServer", "ClusterRig",
      "ServerSupport", "aiond", "aionctl", "aionlog-cli", "sharded-store", "AionCluster",
    ]),
  .testTarget(
    name: "AionServerTests",
    dependencies: [
      "AionModel", "AionRaft", "AionPlane", "AionLog", "AionNode", "AionCluster",
      "AionRPC", "AionServer", "ClusterRig", "StockTools", "aiond", "aionctl", "cluster", "chaos",
      "AionPasswords", "AionPlacement", "sharded-store", "AionLeadership", "StoreRig",
      "StoreEngine", "StoreService", "ServerSupport", "aionlog-cli", lifecycle, logging,
      nioCore, nioPosix, nioSSL,
    ]),
  .testTarget(
    name: "AionMetadataTests",
    dependencies: [
      "AionRaft", "AionLog", "AionNode", "AionRPC", "AionServer", "AionInspection", "ClusterRig",
      "ServerSupport", "aiond", "aionctl",
      "aionlog-cli",
    ]),
  .testTarget(name: "CrashTests", dependencies: ["AionCluster", "CrashRig", "crash"]),
  .testTarget(name: "PostgresCaptureTests", dependencies: ["AionCluster", "PostgresCapture"]),
  .testTarget(
    name: "AionInspectionTests",
    dependencies: [
      "AionModel", "AionRaft", "AionCatalog", "AionPlane", "AionLog", "AionNode", "AionCluster",
      "AionText",
      "AionInspection", "AionMetadata",
    ]),
  .testTarget(
    name: "ReadmeTests",
    dependencies: [
      "AionCluster", "AionRPC", "AionServer", "AionEngineChecks", "AionSimulation", "StoreEngine",
      "AionInspection", "ClusterRig", "ServerSupport", "aionctl", "aionlog-cli", lifecycle, metrics,
    ]),
  // The examples of the previous release's manual. Outside the package, like their readers'
  // programs.
  .testTarget(
    name: "ReleasedExamplesTests",
    dependencies: [
      "AionCluster", "AionRPC", "AionServer", "AionSimulation", "AionInspection", lifecycle,
      metrics, "ServerSupport",
    ], packageAccess: false),
  .testTarget(name: "TidyTests", dependencies: ["Replacements"], swiftSettings: optimized),
]

let folders: KeyValuePairs<String, [Target]> = [
  "System": system, "Core": core, "Service": service, "Programs": programs, "Testing": testing,
  "Development": development, "Examples": examples,
]
for (folder, targets) in folders {
  for target in targets {
    target.path = "Sources/\(folder)/\(target.name)"
    if folder != "System" { target.swiftSettings = target.swiftSettings ?? strict }
  }
}
for target in tests { target.path = target.path ?? "Tests/\(target.name)" }
for test in tests where test.type == .test {
  test.swiftSettings = test.swiftSettings ?? unoptimized
  test.dependencies.append("TestSupport")
}

let package = Package(
  name: "aion-cluster",
  platforms: [.macOS(.v15)],
  products: [
    .library(name: "AionCluster", targets: ["AionCluster"]),
    // For those who read a data directory without opening it.
    .library(name: "AionInspection", targets: ["AionInspection"]),
    // For those who test a state machine of their own in the simulator. No real member can run it.
    .library(
      name: "AionSimulation",
      targets: ["AionModel", "AionWire", "AionLog", "AionNode", "AionHistory", "AionSimulation"]),
    // For those who ask a control plane over the network.
    .library(name: "AionRPC", targets: ["AionRPC"]),
    // For those whose own processes carry a replicated control plane.
    .library(name: "AionServer", targets: ["AionServer"]),
    // For those who test that their engine keeps the promises of granted leadership.
    .library(name: "AionEngineChecks", targets: ["AionEngineChecks"]),
    // For those who have a process's disk and clock fail; loaded before it, linked by nobody.
    .library(name: "HostileSystem", type: .dynamic, targets: ["CHostileSystem"]),
  ],
  traits: [
    .default(enabledTraits: ["HTTP", "PostgreSQL"]),
    .trait(
      name: "HTTP", description: "A member can serve pages, the HTTP interface and the console."),
    .trait(name: "PostgreSQL", description: "A member can serve PostgreSQL's clients."),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
    .package(url: "https://github.com/apple/swift-asn1", from: "1.7.4"),
    .package(url: "https://github.com/apple/swift-certificates", from: "1.21.1"),
    .package(url: "https://github.com/apple/swift-crypto", from: "4.5.2"),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    .package(url: "https://github.com/apple/swift-metrics", from: "2.13.0"),
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
    .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
  ],
  targets: folders.flatMap(\.value) + tests
)

// On a disk that ignores letter case, a target of this name would share the folder of AionLog. So a
// product gives the program its name.
let renamed = ["aionlog": "aionlog-cli"]
// A dependent fetches what any product needs, so it gets no programs. SwiftPM reads its copy of
// this file straight from Git or a registry, and then in a folder of its own.
let place = Context.packageDirectory
let isDependency =
  place == "/" || place.contains("/registry/downloads/")
  || URL(fileURLWithPath: place).pathComponents.dropLast().last == "checkouts"
    && FileManager.default.fileExists(atPath: place + "/../../repositories")

// SwiftPM links all test modules into one program, and builds every other target with it. So the
// package keeps only the targets that a script of `tools` names, and their dependencies.
let named = Context.environment["AION_ONLY"]?.split(separator: ",").map(String.init)
let allButMutants = package.targets.map(\.name).filter { !$0.contains("Mutant") && $0 != "mutate" }
var pending =
  named?.map { $0 == "HostileSystem" ? "CHostileSystem" : renamed[$0] ?? $0 } ?? allButMutants
var needed = Set<String>()
while let next = pending.popLast() {
  guard needed.insert(next).inserted, let target = package.targets.first(where: { $0.name == next })
  else { continue }
  for case .byNameItem(let name, _) in target.dependencies { pending.append(name) }
  for case .targetItem(let name, _) in target.dependencies { pending.append(name) }
  for case .plugin(let name, _) in target.plugins ?? [] { pending.append(name) }
  // Mutants copy the sources of modules that they do not link.
  if next == "WorldMutants" { pending += ["ShardWorlds", "AionMetadata"] }
  if next == "RaftMutantTests" { pending.append("AionRaftExplorer") }
}
package.targets.removeAll { !needed.contains($0.name) }
package.products.removeAll { !needed.isSuperset(of: ($0 as? Product.Library)?.targets ?? []) }
for (name, target) in renamed.sorted(by: <) where needed.contains(target) && !isDependency {
  package.products.append(.executable(name: name, targets: [target]))
}
