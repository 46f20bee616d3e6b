public import AionCluster
import AionModel
public import AionRPC
public import Logging
import Synchronization

/// One member of a replicated control plane, inside this process: its log, its connections to
/// other members and to clients, and the care for nodes and shards. `aiond` is a program around it.
///
/// It installs no signal handler, changes no limit of the process, and never ends it.
///
/// A member that has lost its data directory rejoins its cluster under a new identity. If the
/// cluster has no leader at the start, that happens later, and replaces `client` and `member`. So
/// keep these two only after `untilReady`.
public final class MemberServer: Sendable {
  /// The control plane of the group. Its writes reach the leader from any member, and its reads
  /// see every acknowledged write.
  ///
  /// It shows the member's certificate, or without TLS a token with the role admin if `policy` has
  /// one. `close` closes it.
  public var client: RemoteControlPlane { running.client }
  /// This member alone. Its snapshots and changes cost no request, and may lag behind the leader's.
  /// It takes writes only while it leads.
  public var member: ReplicatedControlPlane { running.member }
  /// The address for members and clients.
  public var address: Address { running.endpoint.address }
  /// The address of the HTTP pages.
  public var pagesAddress: Address? { running.pages?.address }
  /// The address for PostgreSQL clients.
  public var postgresAddress: Address? { running.postgres?.address }
  /// The address of the HTTP interface and the console.
  public var apiAddress: Address? { running.api?.address }

  let fate: MemberFate
  let logger: Logger
  private let state: Mutex<State>

  private struct State {
    var running: RunningMember
    /// Whether `running` was closed in order to rejoin.
    var isRejoining = false
    var rejoining: Task<Void, Never>?
    var closing: Task<Void, Never>?
  }

  var running: RunningMember { state.withLock { $0.running } }
  var switchboard: Switchboard { running.switchboard }
  var isClosing: Bool { state.withLock { $0.closing != nil } }

  private init(_ running: RunningMember, logger: Logger) {
    fate = running.switchboard.fate
    self.logger = logger
    state = Mutex(State(running: running))
  }

  /// Opens the directory, or initializes an empty one, and joins the group's work.
  ///
  /// The pages are available from the beginning. The address is reserved and the certificates are
  /// read before anything is written, so a configuration that cannot work leaves no directory
  /// behind. A process that joins or rejoins a cluster returns once it is admitted, and becomes a
  /// voter later by itself. Cancelling the task soon ends the start.
  ///
  /// - Throws: `ServerFault`; nothing is left running then.
  public static func start(
    _ configuration: ServerConfiguration, logger: Logger = Logger(label: "aion")
  ) async throws(ServerFault) -> MemberServer {
    // Its background tasks must not inherit a transaction or a hold of the caller.
    try await Enclosure.$current.withValue(nil) {
      do throws(ServerFault) {
        let running = try await RunningMember.start(
          configuration, fate: MemberFate(), logger: logger)
        let server = MemberServer(running, logger: logger)
        if running.mayBeSuperseded {
          server.state.withLock { $0.rejoining = Task { await server.rejoinIfSuperseded() } }
        }
        return Result<MemberServer, ServerFault>.success(server)
      } catch { return .failure(error) }
    }.get()
  }

  /// Waits until the member fails or is closed. Returns at once if the task is cancelled.
  ///
  /// - Throws: `directory` if its disk has failed, `configuration` if it was removed from its
  ///   group, `strangeDirectory`, and `notTakenIn` if it could not rejoin.
  public func untilFailed() async throws(ServerFault) {
    if case let fault?? = await fate.failure.wait() { throw fault }
  }

  /// As `untilFailed`, but only for the failures after which `aiond` ends.
  package func untilRejected() async throws(ServerFault) {
    if case let fault?? = await fate.rejection.wait() { throw fault }
  }

  /// Answers the accepted requests, transfers the leadership and closes the files. Another call
  /// only waits for that.
  public func close() async {
    let task = state.withLock { state in
      let task = state.closing ?? Task { await self.shutDown() }
      state.closing = task
      return task
    }
    await task.value
  }

  private func shutDown() async {
    let rejoining = state.withLock { $0.rejoining.take() }
    rejoining?.cancel()
    await rejoining?.value
    await state.withLock { $0.isRejoining ? nil : $0.running }?.close()
    fate.noteClosing()
  }
}

// MARK: - Rejoining

extension MemberServer {
  /// Starts the member again under a new identity, if it has bootstrapped a cluster and its former
  /// one turns out to exist.
  private func rejoinIfSuperseded() async {
    let old = running
    guard let caller = await old.switchboard.superseded.wait() else { return }
    logger.warning("the cluster exists, and this member has lost its data directory; it rejoins")
    let named = (caller.map { [$0] } ?? []) + old.renewal.configuration.namedMembers
    let rejoining = ServerStart.Rejoining(
      addresses: old.switchboard.book.searched(after: named),
      advice: "if the initial members have never all met, empty the directories of all of them")
    state.withLock { $0.isRejoining = true }
    // In a task of its own, so that a cancellation does not cut it short.
    if let fault = await Task(operation: { await old.giveUp(for: caller) }).value {
      return fate.reject(fault)
    }
    do throws(ServerFault) {
      let new = try await restart(old.renewal.present, rejoining)
      state.withLock { state in
        state.running = new
        state.isRejoining = false
      }
      // Tokens may have been renewed while the process waited.
      let latest = old.renewal.present
      try renew(latest.security, latest.policy)
    } catch {
      if !Task.isCancelled { fate.reject(error) }
    }
  }

  /// A program that this process starts holds the closed sockets until its `exec`, so an address
  /// may be taken for a moment.
  private func restart(
    _ configuration: ServerConfiguration, _ rejoining: ServerStart.Rejoining
  ) async throws(ServerFault) -> RunningMember {
    let deadline = ContinuousClock.now + configuration.joinTimeout
    while true {
      do throws(ServerFault) {
        return try await RunningMember.start(
          configuration, rejoining: rejoining, fate: fate, logger: logger)
      } catch {
        guard case .listen(.bind) = error, ContinuousClock.now < deadline,
          (try? await Task.sleep(for: .milliseconds(100))) != nil
        else { throw error }
      }
    }
  }
}
