import AionCluster
import AionInspection
import AionLog
import AionModel
import AionServer
import AionText
import ArgumentParser

struct Restore: PreparingCommand {
  static let configuration = CommandConfiguration(
    abstract: "Prepare the first member of a new group, after a majority was lost for good.",
    discussion: """
      Stop all members of the old group first. Run it on one machine only; the other members then \
      join. Lines that begin with missing? say which writes may be lost. \
      Docs/Operating/Backup.md has all steps.

      It compares the sources with the data directory, with what was set aside there, and with \
      backup.folder. With --set-aside it takes the newest of all. It refuses if their histories \
      may differ, or if you name a backup and the newest is none of your sources. With --exactly, \
      or without --set-aside, it takes the newest source, and warns of other data.

        sudo -u aiond aiond restore --config /etc/aiond/aiond.json --set-aside /mnt/b
        sudo -u aiond aiond restore --config … --set-aside --exactly FILE

      \(commonHelp)
      """)

  @OptionGroup var sources: RestoreSources
  @OptionGroup var old: SetAsideOptions
  @Flag(help: "Take only the sources that you name, even if this machine has newer data.")
  var exactly = false
  @Flag(help: "Print the result as one JSON object.") var json = false
  @OptionGroup(visibility: .private) var daemon: DaemonOptions

  private var rule: RestoreChoice.Rule {
    exactly ? .exactly : old.request == nil ? .sources : .newest
  }

  func validate() throws {
    try validateSettings()
    guard sources.paths.isEmpty, rule != .newest else { return }
    throw ValidationError(
      "name a backup or data directories"
        + (exactly ? "" : ", or add --set-aside for the newest here"))
  }

  func run() async throws {
    try await prepare { preparation, server in
      let report: RestoreReport
      do throws(ServerFault) {
        report = try await preparation.restore { restoration throws(ClusterError) in
          try sources.restore(by: restoration, rule: rule, for: server)
        }
      } catch {
        guard case .directory = error else { throw error }
        throw ServerFault.configuration("nothing was restored: \(error.explained(for: server))")
      }
      return .init(
        identity: LogIdentity(cluster: report.cluster, replica: 1, nodeName: server.name.name),
        setAside: report.setAside, lines: report.lines, fields: report.fields,
        next: "start aiond; run aiond join for each other member; then see aionctl status"
          .addingConnection(server.connectionOption))
    }
  }
}
