public import AionModel

/// A node of the database on the network: executes fragments of queries for others.
///
///     let server = try await FragmentServer.start(
///       FragmentServer.Setup(node: "node-7", cluster: cluster, address: address),
///       catalog: cachedPlane, handler: engine)
///
/// Other nodes find its address in the catalog, where the node's agent registers it
/// (`NodeAgent.Configuration.rpcEndpoint`). Its policy decides which clients it accepts, and it
/// refuses fragments whose plan is outdated (Docs/Shards/Fragments.md).
public final class FragmentServer: Sendable {
  /// How a fragment server is set up.
  public struct Setup: Sendable {
    /// Which node this is; a caller that wants another one is refused.
    public var node: NodeID
    /// The cluster that the node belongs to.
    public var cluster: ClusterID
    /// Where to listen; port 0 lets the system choose.
    public var address: Address
    /// TLS, or none; without it the node listens on loopback only, unless this says otherwise.
    public var security = TransportSecurity.plaintext()
    /// How often to look whether the files of `security` have changed; nil for never. Changed files
    /// take effect as with `renew`, once two looks agree and they are valid together.
    public var reloadInterval: Duration? = CredentialFiles.standardInterval
    /// Called with the reason why changed files are not in force; from any thread.
    public var reloadFailed: @Sendable (String) -> Void = { _ in }
    /// The accepted clients and their roles. By default they follow from `security`.
    public var policy = AccessPolicy()
    /// The limits of each connection, and the maximum number of connections.
    public var limits = ConnectionLimits()
    /// Limits on the fragments that are executed at a time, and the role that they need.
    public var fragments = FragmentLimits()
    /// Called when a caller was refused, with the reason and its address; from any thread.
    public var turnedAway: @Sendable (ConnectionEnd, String) -> Void = { _, _ in }
    /// Threads that connections share. Fragments are executed on Swift's own.
    public var threads = 2

    public init(node: NodeID, cluster: ClusterID, address: Address) {
      self.node = node
      self.cluster = cluster
      self.address = address
    }
  }

  /// The server's current work, and counts since it was started.
  public struct Activity: Hashable, Sendable {
    /// Fragments that are here now, waiting for the catalog or executed.
    public var running = 0
    /// The size of their plans.
    package var planBytes = ByteCount.zero
    /// Fragments that the engine was given.
    package var begun = 0
    /// Fragments that the engine completed.
    public var done = 0
    /// Refused because their plan did not hold, or the node did not catch up.
    package var outOfStep = 0
    /// Refused because there were too many.
    package var turnedAway = 0
    /// Fragments that were cancelled, or whose time was over.
    public var cancelled = 0
    /// Refused for other reasons, by the engine for one.
    public var failed = 0
  }

  /// Where it listens.
  public var address: Address { listener.address }
  /// The current work, and counts since the server was started.
  public var activity: Activity { service.activity }
  /// Counts of connections and requests.
  package var meters: TransportMeters { listener.meters }

  private let listener: Listener
  private let service: FragmentService
  private let files: CredentialFiles
  private let following: Task<Void, Never>?

  private init(
    _ setup: Setup, _ listener: Listener, _ service: FragmentService, _ files: CredentialFiles
  ) {
    self.listener = listener
    self.service = service
    self.files = files
    following = setup.reloadInterval.map { interval in
      Task {
        await files.follow(every: interval, applying: listener.renew) { $0.map(setup.reloadFailed) }
      }
    }
  }

  deinit { following?.cancel() }

  /// Begins to listen.
  ///
  /// - Throws: `ListenFault`; nothing is left behind then.
  public static func start(
    _ setup: Setup, catalog: any CatalogView, handler: any FragmentHandler
  ) async throws(ListenFault) -> FragmentServer {
    let service = FragmentService(setup, catalog: catalog, handler: handler)
    let files = CredentialFiles(setup.security, setup.policy)
    let listener = try await Listener.start(
      Listener.Setup(
        address: setup.address, security: setup.security, policy: setup.policy,
        limits: setup.limits, threads: setup.threads),
      for: service)
    return FragmentServer(setup, listener, service, files)
  }

  /// Reads the TLS files again, and sets another policy. New connections use both. An open one
  /// ends if its token or certificate holds no more, or gives other rights now.
  ///
  /// - Throws: Why the files cannot be used; nothing has changed then.
  public func renew(_ security: TransportSecurity, _ policy: AccessPolicy) throws(TLSFault) {
    try files.renew(security, policy, applying: listener.renew)
  }

  /// Takes no more fragments, cancels those that are not done after `grace`, closes all
  /// connections, and waits until the engine has stopped.
  public func close(grace: Duration = .zero) async {
    following?.cancel()
    service.running.close()
    if grace > .zero {
      _ = await FirstOf.wait(atMost: grace) { [listener] in await listener.waitForRequests() }
    }
    service.running.cancelAll()
    await listener.close()
  }
}

/// Limits on the fragments that a node executes for others.
public struct FragmentLimits: Hashable, Sendable {
  /// Fragments that are executed at a time; further ones are refused.
  public var fragments = 256
  /// The total size of their plans.
  public var planBytes = ByteCount.mebibytes(64)
  /// How long a fragment waits at most for the node to know the catalog that it was planned with,
  /// and three quarters of its own time at most.
  public var catchUp = Duration.seconds(10)
  /// The role that a client needs to execute and cancel fragments.
  ///
  /// A certificate with the role `node` counts only as a reader here.
  public var neededRole = ClientRole.writer

  public init() {}
}
