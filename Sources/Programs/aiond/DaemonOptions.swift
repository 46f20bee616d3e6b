import AionConfiguration
import AionPlacement
import AionText
import ArgumentParser

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// The command line of `aiond`. It takes precedence over the environment, and the environment over
/// the file. Every setting has an option, whose name and help come from the setting's declaration.
struct DaemonOptions: ParsableArguments {
  @OptionGroup(title: "Data directory") var directory: DirectoryOptions
  @OptionGroup(title: "Group") var group: GroupOptions
  @OptionGroup(title: "Clients") var clients: ClientOptions
  @OptionGroup(title: "Certificates and tokens") var access: AccessOptions
  @OptionGroup(title: "Nodes and shards") var sharding: ShardingOptions
  @OptionGroup(title: "Log lines") var log: LogOptions

  @Option(help: "A file of settings (JSON with comments); --print-config writes one.")
  var config: String?

  @Flag(help: "Print every setting with its value and where that comes from, and end.")
  var printConfig = false
}

struct DirectoryOptions: SettingOptions {
  @Option(DaemonSettings.data) var data: GivenSetting?
  @Flag(DaemonSettings.mustExist) var mustExist = false
  @Flag(DaemonSettings.moved) var moved = false
  @Option(DaemonSettings.restore) var restore: GivenSetting?
  @Flag(DaemonSettings.trustClock) var trustClock = false
  @Option(DaemonSettings.snapshotAfter) var snapshotAfter: GivenSetting?
  @Option(DaemonSettings.keptEntries) var keptEntries: GivenSetting?
  @Option(DaemonSettings.history) var history: GivenSetting?
  @Option(DaemonSettings.historyTime) var historyTime: GivenSetting?
}

struct GroupOptions: SettingOptions {
  @Option(DaemonSettings.processName) var name: GivenSetting?
  @Option(DaemonSettings.listen) var listen: GivenSetting?
  @Option(DaemonSettings.advertise) var advertise: GivenSetting?
  @Option(DaemonSettings.initialCluster) var initialCluster: GivenSetting?
  @Option(DaemonSettings.join) var join: GivenSetting?
  @Option(DaemonSettings.joinToken) var joinToken: GivenSetting?
  @Option(DaemonSettings.joinTimeout) var joinTimeout: GivenSetting?
  @Option(DaemonSettings.heartbeat) var heartbeat: GivenSetting?
  @Option(DaemonSettings.electionHeartbeats) var electionHeartbeats: GivenSetting?
  @Option(DaemonSettings.upgrade) var upgrade: GivenSetting?
}

struct ClientOptions: SettingOptions {
  @Option(DaemonSettings.http) var http: GivenSetting?
  @Option(DaemonSettings.api) var api: GivenSetting?
  @Option(DaemonSettings.apiHosts) var apiHosts: GivenSetting?
  @Option(DaemonSettings.apiConnections) var apiConnections: GivenSetting?
  @Option(DaemonSettings.postgres) var postgres: GivenSetting?
  @Option(DaemonSettings.connections) var connections: GivenSetting?
  @Option(DaemonSettings.watchers) var watchers: GivenSetting?
  @Option(DaemonSettings.queuedWrites) var queuedWrites: GivenSetting?
  @Option(DaemonSettings.commitDelay) var commitDelay: GivenSetting?
}

struct AccessOptions: SettingOptions {
  @Option(DaemonSettings.certificate) var certificate: GivenSetting?
  @Option(DaemonSettings.key) var key: GivenSetting?
  @Option(DaemonSettings.authority) var authority: GivenSetting?
  @Option(DaemonSettings.revoked) var revoked: GivenSetting?
  @Option(DaemonSettings.tokens) var tokens: GivenSetting?
  @Option(DaemonSettings.anonymous) var anonymous: GivenSetting?
  @Flag(DaemonSettings.insecure) var insecure = false
}

struct ShardingOptions: SettingOptions {
  @Option(DaemonSettings.minimumTTL) var minimumTTL: GivenSetting?
  @Option(DaemonSettings.maximumTTL) var maximumTTL: GivenSetting?
  @Option(DaemonSettings.keepDropped) var keepDropped: GivenSetting?
  @Option(DaemonSettings.maintenanceInterval) var maintenanceInterval: GivenSetting?
  @Option(DaemonSettings.postgresPrimary) var postgresPrimary: GivenSetting?
  @Option(DaemonSettings.postgresStandbyLag) var postgresStandbyLag: GivenSetting?
  @Option(ShardingSettings.enabled) var enabled: GivenSetting?
  @Option(ShardingSettings.autoRebalance) var autoRebalance: GivenSetting?
  @Option(ShardingSettings.replicationFactor) var replicationFactor: GivenSetting?
  @Option(ShardingSettings.maxLearnersPerShard) var maxLearnersPerShard: GivenSetting?
  @Option(ShardingSettings.maxLearnersPerNode) var maxLearnersPerNode: GivenSetting?
  @Option(ShardingSettings.leadershipMaxTransfers) var leadershipMaxTransfers: GivenSetting?
  @Option(ShardingSettings.leadershipMinLoadDelta) var leadershipMinLoadDelta: GivenSetting?
  @Option(ShardingSettings.replicaBalance) var replicaBalance: GivenSetting?
  @Option(ShardingSettings.replicaBalanceMaxMoves) var replicaBalanceMaxMoves: GivenSetting?
  @Option(ShardingSettings.nodeAttributes) var nodeAttributes: GivenSetting?
  @Option(ShardingSettings.requiredAttributes) var requiredAttributes: GivenSetting?
  @Option(ShardingSettings.leasePreferences) var leasePreferences: GivenSetting?
  @Option(ShardingSettings.spreadAttributes) var spreadAttributes: GivenSetting?
  @Option(ShardingSettings.replaceAfter) var replaceAfter: GivenSetting?
  @Option(ShardingSettings.settlingTime) var settlingTime: GivenSetting?
  @Option(ShardingSettings.learnerTimeout) var learnerTimeout: GivenSetting?
  @Option(ShardingSettings.catchUpLag) var catchUpLag: GivenSetting?
  @Option(ShardingSettings.catchUpTimeout) var catchUpTimeout: GivenSetting?
  @Option(ShardingSettings.handOverTimeout) var handOverTimeout: GivenSetting?
  @Option(ShardingSettings.busyTimeout) var busyTimeout: GivenSetting?
  @Option(ShardingSettings.replaceFailedAfter) var replaceFailedAfter: GivenSetting?
  @Option(ShardingSettings.maxLargeCopies) var maxLargeCopies: GivenSetting?
  @Option(ShardingSettings.leadershipPaced) var leadershipPaced: GivenSetting?
  @Option(ShardingSettings.fillMark) var fillMark: GivenSetting?
  @Option(ShardingSettings.shedMark) var shedMark: GivenSetting?
  @Option(ShardingSettings.repairMark) var repairMark: GivenSetting?
  @Option(ShardingSettings.defaultShardCount) var defaultShardCount: GivenSetting?
}

struct LogOptions: SettingOptions {
  @Option(DaemonSettings.logFormat) var format: GivenSetting?
  @Option(DaemonSettings.logLevel) var level: GivenSetting?
}

/// A value from the command line, and the key of its setting.
struct GivenSetting: Sendable {
  let key: String
  let text: String
}

/// Options for settings.
protocol SettingOptions: ParsableArguments {}

extension SettingOptions {
  /// The options that were given with a value. Reflection finds them, so that none can be
  /// forgotten. Flags without a value are listed by hand, in `DaemonOptions.given`.
  var given: [GivenSetting] {
    Mirror(reflecting: self).children.compactMap {
      ($0.value as? Option<GivenSetting?>)?.wrappedValue
    }
  }
}

extension Option where Value == GivenSetting? {
  init<Kind>(_ setting: Setting<Kind>) {
    let key = setting.name.key
    self.init(name: setting.optionNames, help: ArgumentHelp("\(setting.summary)")) { text in
      GivenSetting(key: key, text: text)
    }
  }
}

extension Flag where Value == Bool {
  init(wrappedValue: Bool, _ setting: Setting<Bool>) {
    self.init(
      wrappedValue: wrappedValue, name: setting.optionNames,
      help: ArgumentHelp(setting.summary.help))
  }
}

extension Setting {
  /// The names of the option, without the dashes that the parser adds.
  fileprivate var optionNames: NameSpecification {
    let names = ([name] + synonyms).map { String($0.flag.dropFirst(2)) }
    return NameSpecification(names.map { NameSpecification.Element.customLong($0) })
  }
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

  private var given: [String: String] {
    let flags = [
      (DaemonSettings.mustExist, directory.mustExist), (DaemonSettings.moved, directory.moved),
      (DaemonSettings.trustClock, directory.trustClock), (DaemonSettings.insecure, access.insecure),
    ]
    var given: [String: String] = [:]
    for (setting, isGiven) in flags where isGiven { given[setting.name.key] = "true" }
    let groups: [any SettingOptions] = [directory, group, clients, access, sharding, log]
    for setting in groups.flatMap({ $0.given }) { given[setting.key] = setting.text }
    return given
  }
}
