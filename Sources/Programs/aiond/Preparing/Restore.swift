import AionCluster
import AionLog
import AionModel
import AionServer
import ArgumentParser

struct Restore: PreparingCommand {
  static let configuration = CommandConfiguration(
    abstract: "Prepare the first member of a new group, after a majority was lost for good.",
    discussion: """
      Stop all members of the old group first. Run it on one machine only; the other members then \
      join. Lines that begin with missing? say which writes may be lost. \
      Docs/Operating/Backup.md has all steps.

        aiond restore --config /etc/aiond/aiond.json /var/lib/aiond.old /mnt/b
        aiond restore --config /etc/aiond/aiond.json /backup/FILE

      \(commonHelp)
      """)

  @OptionGroup var sources: RestoreSources
  @OptionGroup var old: SetAsideOptions
  @Flag(help: "Print the result as one JSON object.") var json = false
  @OptionGroup(visibility: .private) var daemon: DaemonOptions

  func run() async throws {
    try await prepare { preparation, server in
      let report: RestoreReport
      do throws(ServerFault) { report = try await preparation.restore(by: sources.restore) } catch {
        guard case .directory = error else { throw error }
        throw ServerFault.configuration("nothing was restored: \(error.explained(for: server))")
      }
      return .init(
        identity: LogIdentity(cluster: report.cluster, replica: 1, nodeName: server.name.name),
        setAside: report.setAside, lines: report.lines, fields: report.fields,
        next: "start aiond; run aiond join for each other member; then see aionctl status")
    }
  }
}
