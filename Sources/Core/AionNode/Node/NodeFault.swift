public import AionLog
public import AionModel
public import AionRaft
public import AionWire

/// Why a member cannot start or continue.
///
/// It is `indirect`, because a member checks for it, and so copies it, in every round.
public indirect enum NodeFault: Error, Hashable, Sendable, CustomStringConvertible {
  /// A fault of the disk or of the files of the log.
  case log(LogFault)
  /// This release cannot decode a committed entry: a newer release wrote it, or there is a bug.
  case undecodableCommand(at: LogIndex, WireError)
  /// The snapshot at this index cannot be decoded, although its checksums are correct.
  case undecodableSnapshot(at: LogIndex, WireError)
  /// A snapshot has another digest than its writer recorded; nil if it recorded none.
  case wrongDigest(at: LogIndex, written: SnapshotDigest?, computed: SnapshotDigest)
  /// The directory belongs to a member with another name.
  case otherNode(found: String, expected: String)
  /// The directory was started with other founders; `found` is empty if the member joined its
  /// group.
  case otherFounders(found: [ReplicaID], expected: [ReplicaID])
  /// A member is to found a group whose founders do not include it.
  case notAFounder(ReplicaID, founders: [ReplicaID])
  /// The log on this disk conflicts with entries that the group has committed. Or it lacks entries
  /// that this member has acknowledged, and the loss could not be recorded.
  case contradictsGroup(RaftRefusal)
  /// The system refused to start a thread.
  case noThread
  /// The files are intact, but do not form the log of one member.
  case inconsistent(RaftStartError)

  private static let keepingAdvice =
    "keep the directory. If the other members have a leader, replace this one; "
    + "else see what aionlog recover can save, before you restore a backup"

  public var description: String {
    switch self {
    case .log(.file(let error)) where error.kind == .notFound && error.path.hasSuffix("/identity"):
      "\(error), so the directory has no control plane. See whether its disk is mounted; to begin "
        + "a new one, open it without mustExist"
    case .log(let fault): fault.description
    case .undecodableCommand(let index, let error):
      "the command at index \(index) cannot be read (\(error)); open it with the newer release"
    case .undecodableSnapshot(let index, let error):
      "the snapshot at index \(index) cannot be read (\(error)); open it with the newer release"
    case .wrongDigest(let index, let written, let computed):
      "the snapshot at index \(index) has digest \(computed), its writer had "
        + "\(written.map(\.description) ?? "none"); \(Self.keepingAdvice)"
    case .otherNode(let found, let expected):
      "the directory belongs to node \(found), not \(expected); open it under its own name"
    case .otherFounders(let found, let expected):
      "the directory began with the founders \(found), not \(expected); open it with its own, "
        + "or read it with DirectoryReader of AionInspection"
    case .notAFounder(let replica, let founders):
      "replica \(replica) is not among the founders \(founders); name it, or let it join"
    case .contradictsGroup(let refusal):
      "the disk does not hold what the group counts on (\(refusal)); \(Self.keepingAdvice)"
    case .noThread: "the system refused a thread; raise its limit and retry"
    case .inconsistent(let error):
      "the log cannot be the log of one replica (\(error)); \(Self.keepingAdvice)"
    }
  }
}

extension NodeFault {
  /// Runs `body`, and throws its fault as a `NodeFault`.
  static func wrapping<Answer>(
    _ body: () throws(LogFault) -> Answer
  ) throws(NodeFault) -> Answer {
    do throws(LogFault) { return try body() } catch { throw .log(error) }
  }
}
