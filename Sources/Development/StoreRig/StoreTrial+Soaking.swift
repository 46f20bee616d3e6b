import AionOutput
import AionRPC
import ClusterRig
import Foundation

/// What a process and its directory take.
package struct Footprint: Equatable {
  package var kibibytesResident: Int
  package var descriptors: Int
  package var threads: Int
  package var kibibytesOnDisk: Int

  package init(resident: Int = 0, descriptors: Int = 0, threads: Int = 0, onDisk: Int = 0) {
    kibibytesResident = resident
    self.descriptors = descriptors
    self.threads = threads
    kibibytesOnDisk = onDisk
  }

  /// Names the measures that have grown by more than a fifth. Only the largest processes are
  /// compared, because a member grows when it begins to lead, and a node when it gets replicas.
  package static func growth(from earlier: [Footprint], to later: [Footprint]) -> [String] {
    // A few connections and threads come and go with the faults. A node rewrites its journal only
    // after 16 MiB, which may take longer than a soak.
    let measures: [(name: String, value: KeyPath<Footprint, Int>, floor: Int, slack: Int)] = [
      ("memory", \.kibibytesResident, 0, 0), ("descriptors", \.descriptors, 0, 8),
      ("threads", \.threads, 0, 4), ("directory", \.kibibytesOnDisk, 16 << 10, 0),
    ]
    return measures.filter { measure in
      let highest = earlier.reduce(measure.floor) { max($0, $1[keyPath: measure.value]) }
      return later.contains { $0[keyPath: measure.value] > highest * 6 / 5 + measure.slack }
    }
    .map(\.name)
  }

  /// Keeps the highest value of each measure.
  fileprivate mutating func measure(process: Int32, directory: String) {
    let files = FileManager.default
    func count(_ folder: String) -> Int {
      (try? files.contentsOfDirectory(atPath: "/proc/\(process)/\(folder)").count) ?? 0
    }
    let status = try? String(contentsOfFile: "/proc/\(process)/status", encoding: .utf8)
    let resident = status?.firstMatch(of: /VmRSS:\s*(\d+)/).flatMap { Int($0.1) }
    let sizes = (files.subpaths(atPath: directory) ?? []).compactMap {
      try? files.attributesOfItem(atPath: "\(directory)/\($0)")[.size] as? Int
    }
    kibibytesResident = max(kibibytesResident, resident ?? 0)
    descriptors = max(descriptors, count("fd"))
    threads = max(threads, count("task"))
    kibibytesOnDisk = max(kibibytesOnDisk, sizes.reduce(0, +) >> 10)
  }
}

extension StoreTrial {
  /// Members write snapshots early and keep a short history, so that a soak also tries the
  /// deletion of old segments. The default history grows for a day.
  package static let soakSettings = ["AIOND_SNAPSHOT_AFTER": "4MiB", "AIOND_LOG_HISTORY": "64MiB"]

  /// Injects faults while tables and metadata come and go. Throws if the members or the nodes are
  /// larger in the last third of the time than in the second. The first third fills the caches.
  ///
  /// Only the first node and the first member are killed, because a restart would hide a leak.
  package func soak(for time: Duration, seed: UInt64) async throws {
    var random = SplitMix64(seed: seed)
    var thirds: [[String: Footprint]] = []
    let start = ContinuousClock.now
    var faults = 0
    for third in 1...3 {
      var peaks: [String: Footprint] = [:]
      repeat {
        try await injectOne(alsoInto: store.rig, killingOnlyTheFirst: true, using: &random)
        faults += 1
        await changeTheCatalog(using: &random)
        for (name, process, directory) in try store.runningProcesses() {
          peaks[name, default: Footprint()].measure(process: process, directory: directory)
        }
      } while .now < start + time * third / 3
      StandardOutput.print("the highest values in third \(third), after \(faults) faults:")
      for (name, peak) in peaks.sorted(by: { $0.key < $1.key }) {
        StandardOutput.print(
          "  \(name): \(peak.kibibytesResident >> 10) MiB of memory, \(peak.descriptors) "
            + "descriptors, \(peak.threads) threads, \(peak.kibibytesOnDisk >> 10) MiB on disk")
      }
      thirds.append(peaks)
    }
    let grown = ["member", "node"].flatMap { kind in
      let peaks = thirds.map { $0.filter { $0.key.hasPrefix(kind) }.map(\.value) }
      return Footprint.growth(from: peaks[1], to: peaks[2]).map { "\($0) of a \(kind)" }
    }
    guard grown.isEmpty else {
      throw StoreFailure("still growing: \(grown.sorted().joined(separator: ", "))")
    }
  }

  /// A fault may make any of these steps fail. The next round repeats them.
  private func changeTheCatalog(using random: inout SplitMix64) async {
    let plane = store.plane
    if let table = store.catalog.snapshot().table(named: "passing", in: store.table.database) {
      try? await plane.dropTable(table.key)
    } else {
      _ = try? await plane.createTable("passing", in: store.table.database, shards: 4)
    }
    // The values are large, because a directory levels off only once segments of 64 MiB fill up.
    for number in 1...50 {
      let value = (0..<4_096).map { _ in UInt8(truncatingIfNeeded: random.next()) }
      _ = try? await plane.putMetadata(Array("soak \(number)".utf8), value: value)
    }
  }
}
