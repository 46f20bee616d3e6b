import AionServer
import ArgumentParser

struct Bootstrap: PreparingCommand {
  static let configuration = CommandConfiguration(
    abstract: "Prepare the data directory of an initial member of a new, empty cluster.",
    discussion: """
      Run it once for each member of initial_cluster, and then start them. Without that setting \
      it prepares a group of one, which others may join.

        aiond bootstrap --config /etc/aiond/aiond.json

      \(commonHelp)
      """)

  @Flag(help: "Print the result as one JSON object.") var json = false
  @OptionGroup(visibility: .private) var daemon: DaemonOptions

  func run() async throws {
    try await prepare { preparation, server in
      let others = server.beginning == .alone ? "" : "; it waits for the other initial members"
      return .init(identity: try await preparation.bootstrap(), next: "start aiond\(others)")
    }
  }
}
