import AionModel
import AionOutput
import AionPlane
public import AionRPC
import AionText
public import ArgumentParser

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// The options for the connection to a group. The environment and a context add what the options
/// leave out.
struct Connection: ParsableArguments {
  @Option(
    name: [.customShort("s"), .long],
    help: ArgumentHelp(
      """
      A server, host:port; for more repeat it, or put commas between them. (default: \
      \(ConnectionSettings.local))
      """,
      valueName: "address"),
    completion: .default, transform: { try ServerList($0) })
  var server: [ServerList] = []

  @Option(
    help: """
      Seconds for a call with all its retries, or a time such as 500ms. An attempt at one server \
      gets a fifth. The complete state may take longer while it keeps coming. (default: 10.0)
      """,
    transform: { text in
      guard let seconds = ConnectionSettings.seconds(in: text) else {
        throw ValidationError("write a number of seconds, or a time such as 500ms or 2m")
      }
      return seconds
    })
  var timeout: Double?

  @Flag(
    inversion: .prefixedNo,
    help: """
      Connect only to the servers given by -s, and let them forward requests to the leader. For a \
      forwarded port or a load balancer.
      """)
  var relay: Bool?

  @Option(help: "A file with the token to authenticate with.", completion: .file())
  var tokenFile: String?

  @Flag(help: "Send the token without TLS to other machines, too.")
  var insecureBeyondLoopback = false

  @Option(
    help: "The CA that servers' certificates must come from (PEM). Turns on TLS.",
    completion: .file())
  var authority: String?

  @Option(
    help: "The certificate to authenticate with (PEM). Needs --key and --authority.",
    completion: .file())
  var certificate: String?

  @Option(help: "The certificate's key (PEM).", completion: .file())
  var key: String?

  @Option(
    help: "The list of revoked certificates, to refuse servers that have one. Needs --authority.",
    completion: .file())
  var revoked: String?

  @Option(
    help: "The context for everything that no option gives (aionctl context); '' for none.",
    completion: .contexts)
  var context: String?

  @Option(
    help: """
      The reason for a change of the catalog. The log keeps it; changes and shards why show it.
      """)
  var because: String?

  @Flag(help: "Ignore the context and the variables AIONCTL_…, which may be for another cluster.")
  var onlyFlags = false

  @OptionGroup var printing: Printing

  /// The settings from the command line.
  var flags: ConnectionSettings {
    ConnectionSettings(
      servers: server.flatMap(\.addresses), timeout: timeout, relay: relay, authority: authority,
      revoked: revoked, certificate: certificate, key: key, tokenFile: tokenFile,
      isInsecure: insecureBeyondLoopback ? true : nil)
  }

  /// What the flags and the environment give, and the name of the context that adds the rest.
  private func sources() throws -> (given: ConnectionSettings, context: (String, ContextFile)?) {
    guard !onlyFlags else {
      guard context?.isEmpty != false else {
        throw ValidationError("--only-flags takes no --context")
      }
      return (flags, nil)
    }
    let environment = ProcessInfo.processInfo.environment
    let given = flags.filled(from: try ConnectionSettings(environment: environment))
    let named = context ?? environment["AIONCTL_CONTEXT"].flatMap { $0.isEmpty ? nil : $0 }
    guard named?.isEmpty != true else { return (given, nil) }
    let file = try ContextFile()
    return (given, (named ?? file.current).map { ($0, file) })
  }

  /// Flags override the environment, and the environment overrides the context.
  ///
  /// - Returns: With the memory of the context, unless other servers are named than its own.
  private func settings() throws -> (ConnectionSettings, ContextMemory?) {
    for warning in onlyFlags
      ? [] : ConnectionSettings.warnings(of: ProcessInfo.processInfo.environment)
    {
      Message.print("aionctl: \(warning)")
    }
    var (settings, source) = try sources()
    var memory: ContextMemory?
    if let (name, file) = source.take() {
      let context = try file.context(name)
      settings = settings.filled(from: context)
      memory = ContextMemory(of: name, in: file, servers: context.servers)
      // A few of its servers may keep to the context's cluster, but not choose it.
      let (own, used) = (Set(context.servers), Set(settings.servers))
      if !used.isSubset(of: own) || (used != own && memory?.known == nil) { memory = nil }
    }
    try settings.check()
    return (settings, memory)
  }

  /// The options with which a printed command reaches the same group, also in a shell that has
  /// other variables, or after the current context has changed.
  ///
  /// - Returns: Nil if nothing names a connection.
  func repeated() throws -> String? {
    var (given, source) = try sources()
    var words = onlyFlags ? ["--only-flags"] : context == "" ? ["--context", "''"] : []
    if let (name, file) = source.take() {
      given.servers = try given.filled(from: file.context(name)).servers
      words = ["--context", shellWord(name)]
    }
    guard !words.isEmpty || given.options != ConnectionSettings().options else { return nil }
    return (words + given.options).joined(separator: " ")
  }

  /// Runs `body` with the control plane, and turns a refusal into an exit code.
  ///
  /// - Parameter cluster: Only this cluster may answer, even if the context remembers another.
  @discardableResult
  func run<Answer>(
    in cluster: ClusterID? = nil, _ body: (RemoteControlPlane) async throws -> Answer
  ) async throws -> Answer {
    let (settings, ofContext) = try settings()
    Message.note(connection: try repeated())
    let memory = cluster == nil ? ofContext : nil
    var configuration = try settings.configuration()
    configuration.cluster = cluster
    configuration.remembered = memory?.known
    configuration.applied = Printing.note
    if JSONMessages.isOn { configuration.notice = { Message.print($0) } }
    let plane = RemoteControlPlane(configuration)
    func close() async {
      if let memory, let cluster = plane.cluster, await plane.isClusterCertain() {
        memory.remember(cluster, members: plane.addresses)
      }
      await plane.close()
    }
    do {
      let answer = try await body(plane.because(because))
      await close()
      return answer
    } catch {
      guard let refusal = error as? ClusterError else {
        await close()
        throw error
      }
      let advice = await plane.advice(after: refusal, remembering: memory)
      await close()
      let message =
        "aionctl: \(refusal.forOperator)" + (advice.map { "\naionctl: \($0.shown)" } ?? "")
      Message.print(message, sqlState: refusal.sqlState)
      throw ExitCode(refusal.isUnknowable ? 2 : 1)
    }
  }

  /// Prints the result of `body` after the connection is closed, because printing may end the
  /// process.
  func show(
    _ reading: Reading? = nil, in cluster: ClusterID? = nil,
    _ body: (RemoteControlPlane) async throws -> Sheet
  ) async throws {
    let sheet = try await run(in: cluster) { plane in
      let plane = try await reading?.source(in: plane) ?? plane
      return try await body(plane).namingTables(on: plane, for: printing.format)
    }
    printing.print(sheet)
  }

  /// As `show`, for a change of the group or of its members, which has no place for a cause.
  func manage(_ body: (RemoteControlPlane) async throws -> Sheet) async throws {
    if because != nil {
      Message.print(
        "aionctl: --because is not recorded: the log keeps reasons for changes of the catalog only")
    }
    try await show(nil, body)
  }
}

extension RemoteControlPlane {
  /// What the last attempt of a call does not show: that a majority is missing, or that only
  /// another cluster answers.
  fileprivate func advice(
    after refusal: ClusterError, remembering memory: ContextMemory?
  ) async -> String? {
    switch refusal {
    case .notLeader, .unreachable: break
    // The text of a command's refusal is part of the log's state, so the advice is added here.
    case Refusals.overLimit where refusal.isOfFullRoom:
      return "metadata is full, and nothing was written; aionlog usage DIR shows which prefixes "
        + "take the room"
    default: return nil
    }
    guard let cluster else { return nil }
    let answers = await statuses(at: addresses, ofAnyCluster: true)
    let report = GroupReport(zip(addresses, answers).map(GroupReport.Server.init), of: cluster)
    if let leaderlessness = report.leaderlessness { return leaderlessness }
    let found = report.servers.compactMap(\.status?.cluster)
    guard let memory, memory.known != nil, !found.isEmpty, !found.contains(cluster) else {
      return nil
    }
    return "context '\(memory.context)' keeps to the cluster that it met first; if the other one "
      + "is meant now, make the context anew: aionctl context set \(memory.context) …"
  }
}

extension ExitCode {
  /// Prints why a change of several steps has ended early, and returns the exit code for that.
  static func doneInPart(_ reason: String) -> ExitCode {
    Message.print("aionctl: done in part: \(reason)")
    return ExitCode(5)
  }
}

extension ClusterError {
  /// Its description, in which the advice names a command and no Swift function.
  var forOperator: String {
    guard isOfFullRoom || isOfTooManyRows else { return description }
    return withAdvice.description.replacing("setMetadataRoom", with: "aionctl metadata room")
      .replacing("deleteAll with inSteps", with: "aionctl metadata delete --in-steps")
  }

  /// Whether the error is about the connection, or leaves the outcome open: it is no answer.
  var isUnknowable: Bool {
    // Class 08: connection exceptions.
    leavesChangeOpen || sqlState.hasPrefix("08")
  }
}

/// What one `--server` names.
struct ServerList {
  var addresses: [Address]

  init(_ address: Address) { addresses = [address] }

  init(_ argument: String) throws {
    let parts = argument.listItems.filter { !$0.isEmpty }
    addresses = try (parts.isEmpty ? [argument] : parts).map { text in
      guard let address = Address(text) else {
        throw ValidationError(Address.complaint(about: text))
      }
      return address
    }
  }
}

extension Address {
  /// Why a text is no address.
  static func complaint(about text: String) -> String {
    guard let scheme = text.firstRange(of: "://") else {
      return "'\(text.shown)' is not host:port, such as ha:7400 or [::1]:7400"
    }
    return
      "'\(text.shown)' is not host:port; leave out \(String(text[..<scheme.upperBound]).shown). "
      + "TLS is turned on by --authority"
  }
}

extension Address: ExpressibleByArgument {
  public init?(argument: String) { self.init(argument) }
  public var defaultValueDescription: String { description }
}
