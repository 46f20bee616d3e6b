import AionCluster
import AionOutput
import ArgumentParser
import Foundation

/// The process in which `aionbench calls` measures an opening. It prints an `OpeningCost`.
struct OpeningRun: AsyncParsableCommand {
  static let name = "opening"
  static let configuration = CommandConfiguration(
    commandName: name, abstract: "Open one directory of `aionbench calls`.", shouldDisplay: false)

  @Argument(help: "The data directory.") var directory: String

  func run() async throws {
    let before = try MemoryUse.resident().bytes
    let start = ContinuousClock.now
    let cost = try await withDurableControlPlane(at: directory) { _ in
      OpeningCost(
        seconds: (ContinuousClock.now - start).seconds,
        bytes: try MemoryUse.resident().bytes - before)
    }
    StandardOutput.print(try cost.jsonText())
  }
}
