import AionOutput
import AionServer
import ArgumentParser

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// The command line of `aiond`. It takes precedence over the environment, and the environment over
/// the file. Every setting has an option, whose name and help come from the setting's declaration.
struct DaemonOptions: ParsableArguments {
  @OptionGroup(title: "Data directory")
  var directory: SettingOptions<DaemonSettings.DirectorySection>
  @OptionGroup(title: "Group")
  var group: SettingOptions<DaemonSettings.GroupSection>
  @OptionGroup(title: "Clients")
  var clients: SettingOptions<DaemonSettings.ClientSection>
  @OptionGroup(title: "Certificates and tokens")
  var access: SettingOptions<DaemonSettings.AccessSection>
  @OptionGroup(title: "Nodes and shards")
  var sharding: SettingOptions<DaemonSettings.ShardingSection>
  @OptionGroup(title: "Log lines")
  var log: SettingOptions<DaemonSettings.LogSection>

  @Option(help: "A file of settings (JSON with comments); --print-config writes one.")
  var config: String?

  @Flag(help: "Print every setting with its value and where that comes from, and end.")
  var printConfig = false
}

/// The sources of the settings, which can be read again.
struct DaemonSources: Sendable {
  /// The options of the command line, by the keys of their settings.
  let given: [String: String]
  let config: String?

  /// The layers of settings, in order of precedence.
  ///
  /// - Throws: `ConfigurationFileFault`.
  func layers() throws(ConfigurationFileFault) -> [ConfigurationLayer] {
    var layers = [
      ConfigurationLayer.flags(given),
      .environment(ProcessInfo.processInfo.environment, claiming: DaemonSettings.prefixes),
    ]
    if let config { layers.append(try .file(config)) }
    return layers
  }
}

extension DaemonOptions {
  var sources: DaemonSources { DaemonSources(given: given, config: config) }

  /// - Throws: `ExitCode`, after the reason was printed.
  func configuration() throws -> DaemonConfiguration {
    do { return try DaemonConfiguration(sources) } catch {
      StandardError.print("aiond: \(error is ConfigurationFileFault ? "--config: " : "")\(error)")
      throw ExitCode(ServerFault.configuration("").exitCode)
    }
  }

  private var given: [String: String] {
    [directory.given, group.given, clients.given, access.given, sharding.given, log.given]
      .reduce(into: [:]) { $0.merge($1) { own, _ in own } }
  }
}
