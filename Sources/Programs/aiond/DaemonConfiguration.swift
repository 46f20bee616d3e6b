import AionCluster
import AionFiles
import AionModel
import AionPlacement
import AionPostgres
import AionRPC
import AionServer
import AionText
import Logging

/// The configuration of the process, read from all settings.
struct DaemonConfiguration {
  let server: ServerConfiguration
  let logFormat: LogFormat
  let logLevel: Logger.Level
  /// The settings as `--print-config` shows them.
  let effective: EffectiveConfiguration

  /// - Throws: The errors of the other initializer, and `ConfigurationFileFault`.
  init(_ sources: DaemonSources) throws { try self.init(sources.layers()) }

  /// - Throws: `SettingsRefusal` with all problems; `ServerFault.configuration` for problems
  ///   in files that settings name.
  init(_ layers: [ConfigurationLayer]) throws {
    var reading = ConfigurationReading(layers)
    let directory = reading.read(DaemonSettings.data)
    if directory == nil { reading.refuseMissing(DaemonSettings.data, as: "DIR") }
    let name = Self.name(&reading)
    let beginning = Self.beginning(&reading)
    var server = ServerConfiguration(
      directory: directory ?? "", name: name, listen: Self.listen(&reading, name, beginning),
      beginning: beginning)
    if let primary = Self.postgresPrimary(&reading) { server.askStandbys(of: primary) }
    server.security = Self.security(&reading)
    let access = DaemonAccess(&reading)
    server.nodes = Self.nodes(&reading)
    server.storage.backups = Self.backups(&reading)
    for row in DaemonSettings.rows { row.read(&reading, &server) }
    server.upgrade = reading.read(DaemonSettings.upgrade)
    logFormat = reading.read(DaemonSettings.logFormat)
    logLevel = reading.read(DaemonSettings.logLevel)
    server.sharding = reading.readSharding()
    effective = try reading.finish().ordered(as: DaemonSettings.rows.map(\.summary.name))
    server.policy = try access.policy()
    server.joinToken = try access.joinToken()
    self.server = server
  }

  private static func name(_ reading: inout ConfigurationReading) -> NodeID {
    let text = reading.read(DaemonSettings.processName)
    do throws(ClusterError) { return try NodeID(text) } catch {
      reading.refuse(DaemonSettings.processName, complaint: error.message)
      return .local
    }
  }

  private static func postgresPrimary(_ reading: inout ConfigurationReading) -> PostgresTarget? {
    guard let text = reading.read(DaemonSettings.postgresPrimary) else { return nil }
    do throws(ConnectionStringFault) { return try PostgresTarget(text) } catch {
      reading.refuse(DaemonSettings.postgresPrimary, complaint: "\(error)")
      return nil
    }
  }

  private static func beginning(_ reading: inout ConfigurationReading) -> ServerBeginning {
    let list = reading.read(DaemonSettings.initialCluster)
    let addresses = reading.read(DaemonSettings.join)
    guard let list else { return addresses.isEmpty ? .alone : .joining(addresses) }
    if !addresses.isEmpty {
      reading.refuse(
        DaemonSettings.join, complaint: "a member bootstraps a cluster or joins one, not both")
    }
    do throws(ServerFault) { return .founding(try FoundingMember.list(list)) } catch {
      reading.refuse(DaemonSettings.initialCluster, complaint: "\(error)")
      return .alone
    }
  }

  private static func listen(
    _ reading: inout ConfigurationReading, _ name: NodeID, _ beginning: ServerBeginning
  ) -> Address {
    if let address = reading.read(DaemonSettings.listen) { return address }
    if case .founding(let members) = beginning,
      let own = members.first(where: { $0.name == name })
    {
      return own.address
    }
    return DaemonSettings.standardAddress
  }

  private static func backups(_ reading: inout ConfigurationReading) -> BackupSchedule? {
    let interval = reading.read(DaemonSettings.backupInterval)
    let count = reading.read(DaemonSettings.backupsKept)
    guard let folder = reading.read(DaemonSettings.backupFolder) else {
      // The file of --print-config has the defaults, and no folder.
      if interval != DaemonSettings.backupInterval.standard
        || count != DaemonSettings.backupsKept.standard
      {
        reading.refuseMissing(
          DaemonSettings.backupFolder, as: "DIR",
          because: "backup.interval and backup.keep need it")
      }
      return nil
    }
    return BackupSchedule(folder: folder, every: interval, keep: count)
  }

  private static func nodes(_ reading: inout ConfigurationReading) -> NodeSettings {
    var nodes = NodeSettings()
    nodes.minimumTimeToLive = reading.read(DaemonSettings.minimumTTL)
    nodes.maximumTimeToLive = reading.read(DaemonSettings.maximumTTL)
    if nodes.minimumTimeToLive > nodes.maximumTimeToLive {
      reading.refuse(
        DaemonSettings.minimumTTL,
        complaint: "it is above \(DaemonSettings.maximumTTL.name.key)")
    }
    return nodes
  }

  private static func security(_ reading: inout ConfigurationReading) -> TransportSecurity {
    let isInsecure = reading.read(DaemonSettings.insecure)
    let certificate = reading.read(DaemonSettings.certificate)
    let key = reading.read(DaemonSettings.key)
    let authority = reading.read(DaemonSettings.authority)
    switch (certificate, key, authority) {
    case (nil, nil, nil): return .plaintext(beyondLoopback: isInsecure)
    case (let certificate?, let key?, let authority?):
      var files = TLSFiles(certificate: certificate, key: key, authority: authority)
      files.revoked = reading.read(DaemonSettings.revoked)
      return .tls(files)
    default:
      let files = [
        (DaemonSettings.certificate, certificate), (DaemonSettings.key, key),
        (DaemonSettings.authority, authority),
      ]
      for (setting, file) in files where file == nil {
        reading.refuseMissing(
          setting, as: "FILE",
          because: "tls.certificate, tls.key and tls.authority go together")
      }
      return .plaintext()
    }
  }
}

/// The settings for the rights of clients.
private struct DaemonAccess {
  private let tokenFile: String?
  private let revokedFile: String?
  private let joinTokenFile: String?
  private let anonymous: AnonymousRole?

  init(_ reading: inout ConfigurationReading) {
    tokenFile = reading.read(DaemonSettings.tokens)
    revokedFile = reading.read(DaemonSettings.revoked)
    if revokedFile != nil, reading.read(DaemonSettings.certificate) == nil {
      reading.refuse(DaemonSettings.revoked, complaint: "it goes with tls.certificate")
    }
    joinTokenFile = reading.read(DaemonSettings.joinToken)
    anonymous = reading.read(DaemonSettings.anonymous)
  }

  /// The server derives what is not set here from the transport.
  func policy() throws(ServerFault) -> AccessPolicy {
    var policy = AccessPolicy()
    if let tokenFile { policy.tokens = try tokens(in: tokenFile) }
    if let anonymous { policy.anonymousRole = anonymous.role }
    try checkRevoked()
    return policy
  }

  /// The first word of the token's file.
  func joinToken() throws(ServerFault) -> String? {
    guard let joinTokenFile else { return nil }
    do throws(TextFileFault) { return try TextFile.tokenLine(of: joinTokenFile).words()[0] } catch {
      throw .configuration("join_token_file: \(error)")
    }
  }

  private func checkRevoked() throws(ServerFault) {
    guard let revokedFile else { return }
    do throws(TLSFault) { _ = try RevocationList(file: revokedFile) } catch {
      throw .configuration("tls.revoked: \(error)")
    }
  }

  private func tokens(in tokenFile: String) throws(ServerFault) -> [AccessToken] {
    let lines: [TextLine]
    do throws(TextFileFault) {
      lines = try TextFile.lines(of: tokenFile, atMost: TextFile.listLimit)
    } catch {
      throw .configuration("tokens: \(error)")
    }
    var found: [AccessToken] = []
    for line in lines where !line.isRemark {
      if let mistake = AccessToken.mistake(inPrefixesOf: line) {
        throw .configuration("tokens: line \(line.number) of \(tokenFile): \(mistake)")
      }
      guard let token = AccessToken(line) else {
        throw .configuration(
          "tokens: line \(line.number) of \(tokenFile) is not \(AccessToken.form(of: line))")
      }
      found.append(token)
    }
    return found
  }
}
