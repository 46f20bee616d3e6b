import AionModel
import AionRPC

/// The problems of a group, from the statuses that its members report.
///
/// The leader's verdict is missing just when it is needed most, and a single member may be wrong
/// about the others. So `aionctl status` asks every member, and compares. If a leads in term 4 by
/// its own word and b in term 5, then b leads. If only one of three answers, the report names the
/// two that are missing. It can make the leader's verdict worse, and never better.
struct GroupReport {
  struct Server {
    var address: Address
    var answer: Result<ServiceStatus, ClusterError>

    var status: ServiceStatus? { try? answer.get() }
  }

  /// The result for scripts. The raw value is the exit code.
  enum Verdict: Int32 {
    case well = 0
    /// The group takes writes, but there is a problem with a member, or a drain cannot finish.
    case impaired = 3
    /// The group takes no writes.
    case down = 4
  }

  /// In the order of the answers. A server that was reached at several addresses is listed once.
  let servers: [Server]
  /// The servers that lag and applied nothing while they were watched.
  var stuck: Set<Address> = []
  /// The counts of shards with problems; nil if the leader has not given them.
  var shards: ShardHealth?
  /// The known cluster, or else the one that most servers belong to; the first one if several have
  /// the same number.
  let cluster: ClusterID?
  /// The statuses of the servers of that cluster.
  private let statuses: [ServiceStatus]
  /// The status of the server that knows most about the group: the leader, if it was reached.
  private let best: ServiceStatus?

  init(_ answers: [Server], of own: ClusterID?) {
    var known: [ClusterID: Set<PeerIdentity>] = [:]
    servers = answers.filter { server in
      server.status.map { known[$0.cluster, default: []].insert($0.replica).inserted } ?? true
    }
    let all = servers.compactMap(\.status)
    // Members without a log must not make the one with the catalog look like the stranger.
    let begun = all.filter { $0.last > .zero }
    let counts = Dictionary(grouping: begun.isEmpty ? all : begun, by: \.cluster).mapValues(\.count)
    let cluster = own ?? all.map(\.cluster).max { counts[$0, default: 0] < counts[$1, default: 0] }
    statuses = all.filter { $0.cluster == cluster }
    best = statuses.max { $0.weight < $1.weight }
    self.cluster = cluster
  }

  /// The address at which the leader was reached, if it was.
  var leaderAddress: Address? {
    best?.role == .leader ? servers.first(where: isBest)?.address : nil
  }

  /// Whether this is the server that knows most about the group.
  func isBest(_ server: Server) -> Bool { server.status != nil && server.status == best }

  /// The member that should answer at an address.
  func member(at address: Address) -> PeerIdentity? {
    missing.first { Address($0.peer.address) == address }?.peer
  }

  var lastBackup: WallTime? { statuses.compactMap(\.lastBackup).max() }

  /// The highest commit index that a server reports.
  var committed: LogIndex { statuses.map(\.committed).max() ?? .zero }

  /// The number of committed entries that the server has not applied yet; nil if it belongs to
  /// another cluster.
  func lag(of status: ServiceStatus) -> UInt64? {
    guard status.cluster == cluster else { return nil }
    return committed.rawValue - min(committed.rawValue, status.applied.rawValue)
  }

  /// The members that did not answer and whose address is not known.
  var lostMembers: [ServiceStatus.Member] {
    missing.filter { Address($0.peer.address) == nil }
  }

  /// The nodes of the database that are being drained and that maintenance does not empty.
  var haltedDrains: [ServiceStatus.Drain] {
    (best?.drains ?? []).filter { $0.obstacle != nil }
  }

  /// The nodes of the database that have voters although they lack a required attribute.
  var unfitNodes: [ServiceStatus.UnfitNode] { best?.unfitNodes ?? [] }

  /// The leader's verdict, unless this client sees worse; nil if the leader has given none.
  var overall: ClusterVerdict.Level? {
    switch verdict {
    case .down: .critical
    case .impaired: shards?.verdict == .critical ? .critical : .warning
    case .well: shards?.verdict
    }
  }

  /// Why the group takes no writes; nil if it does.
  var outage: String? {
    guard verdict == .down else { return nil }
    let isCause = best?.role == .leader || best?.members.count(where: \.votes) == 1
    let own = best.flatMap { best in best.problem.map { "member \(best.replica.name): \($0)" } }
    let reason = (isCause ? own : nil) ?? leaderlessness ?? "no member answers"
    return "the control plane takes no writes, and no shard fails over; \(reason)"
  }

  var verdict: Verdict {
    // A former leader that is stalled may not know of its successor, which has a later term.
    if !isLed || best?.role == .leader && best?.problem != nil { return .down }
    let isWell =
      lostMembers.isEmpty && !haltedDrains.contains(where: \.isBlocked)
      && servers.allSatisfy { problem(of: $0) == nil }
    return isWell ? .well : .impaired
  }
}

// MARK: - Problems

extension GroupReport {
  /// The problem of a server; nil if there is none.
  func problem(of server: Server) -> String? {
    let status: ServiceStatus
    switch server.answer {
    case .failure(.unreachable(let reason)): return "not reached: \(reason)"
    case .failure(let error): return error.message
    case .success(let answer): status = answer
    }
    guard status.cluster == cluster else {
      return "it belongs to cluster \(status.cluster), and the others to \(shown(cluster))"
        + (status.problem.map { "; \($0)" } ?? "")
    }
    if let twin = twin(of: status) {
      return "member \(status.replica.replica) runs at \(twin.address) too; stop one of the two"
    }
    if let problem = status.problem { return problem }
    if isRemoved(status) { return "it was removed from its group; stop it" }
    if let leaderlessness { return leaderlessness }
    if status.role != .leader, status.leader == nil { return "it knows of no leader" }
    // In a slow group, a member needs longer for an entry than it was watched.
    if stuck.contains(server.address), (status.slowness ?? best?.slowness) == nil {
      return "it lags by \(lag(of: status) ?? 0) entries, and makes no progress"
    }
    return status.problems.first
  }

  /// Whether there is a leader, even if this client cannot reach it.
  private var isLed: Bool {
    statuses.contains { $0.role == .leader || $0.leader != nil && !namesFormerLeader($0) }
  }

  /// Whether the leader that a member names says itself that it does not lead any more.
  private func namesFormerLeader(_ status: ServiceStatus) -> Bool {
    statuses.contains {
      $0.replica.replica == status.leader && $0.role != .leader && $0.term >= status.term
    }
  }

  /// Another process that runs as the same member, as after a machine was copied.
  private func twin(of status: ServiceStatus) -> Server? {
    servers.first { server in
      guard let other = server.status, other.cluster == status.cluster else { return false }
      return other.replica.replica == status.replica.replica && other.replica != status.replica
    }
  }

  private func isRemoved(_ status: ServiceStatus) -> Bool {
    guard let best, !best.members.isEmpty else { return false }
    return !best.members.contains { $0.peer.replica == status.replica.replica }
  }

  private var missing: [ServiceStatus.Member] {
    let heard = Set(statuses.map(\.replica.replica))
    return (best?.members ?? []).filter { !heard.contains($0.peer.replica) }
  }

  /// Why there is no leader; nil if there is one, or if no member answers.
  var leaderlessness: String? {
    guard !isLed, let best else { return nil }
    let voters = best.members.count { $0.votes }
    let (needed, missing) = (voters / 2 + 1, missing.filter(\.votes))
    guard voters - missing.count < needed else {
      let full = statuses.filter { $0.problem == ServiceStatus.fullDiskWords }.map(\.replica.name)
      guard full.isEmpty else {
        return
          "there is no leader, and the disk is full on \(full.joined(separator: ", ")); make room"
          + (voters > 1 ? ". Until then, only reads with --local work" : "")
      }
      return "there is no leader" + reasonDespiteMajority(of: voters, without: missing)
    }
    return "there is no leader: \(needed) of \(voters) voters are needed, and "
      + missing.map(\.name).joined(separator: ", ") + (missing.count == 1 ? " does" : " do")
      + " not answer"
  }

  private func reasonDespiteMajority(
    of voters: Int, without missing: [ServiceStatus.Member]
  ) -> String {
    guard voters > 1 else {
      return " yet: its only voter is starting, or cannot write; see its log"
    }
    guard !missing.isEmpty,
      statuses.contains(where: { $0.problem?.hasPrefix(ServiceStatus.foundingWords) == true })
    else { return ", though enough voters answer; can they reach each other?" }
    return " yet: a new cluster needs all its initial members once, so start "
      + missing.map(\.name).joined(separator: ", ")
  }

  private func shown(_ cluster: ClusterID?) -> String { cluster.map { "\($0)" } ?? "none" }
}

extension ServiceStatus {
  /// Higher for a server that knows more about the members of the group.
  fileprivate var weight: (Int, Term, LogIndex) { (role == .leader ? 1 : 0, term, committed) }
}

extension ServiceStatus.Member {
  /// The member's name and address, for people.
  var name: String {
    let name = peer.name.isEmpty ? "member \(peer.replica)" : peer.name
    return peer.address.isEmpty ? name : "\(name) (\(peer.address))"
  }
}
