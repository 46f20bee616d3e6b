import AionCatalog
import AionCluster
import AionInspection
import AionLog
import AionModel
import AionRaft
import Foundation

/// A data directory that a test writes as a member does, and looks at as a person.
final class Workshop {
  let path: String
  private(set) var log: Log<PosixLogDirectory>?
  /// Other directories that are removed with this one.
  var others: [String] = []
  private let limits: LogLimits
  private let identity: LogIdentity

  /// Small enough that a test has several segments.
  static let limits = LogLimits(
    segmentSize: .kibibytes(8), preallocation: .kibibytes(4), growth: .kibibytes(1),
    maximumBatch: .kibibytes(64))

  /// - Parameter founders: The group; this member is the first of them.
  init(
    founders: [ReplicaID] = [1], limits: LogLimits = Workshop.limits,
    cluster: ClusterID = ClusterID(0xA10_0001)
  ) throws {
    let name = "aion-inspection-\(UUID().uuidString)"
    path = FileManager.default.temporaryDirectory.appendingPathComponent(name).path
    self.limits = limits
    identity = LogIdentity(cluster: cluster, replica: founders[0], nodeName: "node-a")
    try open(founders: founders)
  }

  deinit { for path in [path] + others { try? FileManager.default.removeItem(atPath: path) } }

  func open(founders: [ReplicaID] = [1]) throws {
    log = nil
    var group = GroupRecord(incarnation: 7, founders: founders)
    for founder in founders { _ = group.learn(.init(founder, Incarnation(founder.rawValue + 6))) }
    group.isIntroduced = true
    log = try Log.open(
      try PosixLogDirectory(path: path, creating: true), as: identity, beginning: group,
      limits: limits, now: Self.time(0)
    ).log
  }

  /// Seconds after 2026-03-01T12:00:00Z.
  static func time(_ seconds: Int64) -> WallTime {
    WallTime(nanosecondsSince1970: (1_772_366_400 + seconds) * 1_000_000_000)
  }

  /// Writes one batch of commands, each an entry a second after the one before.
  func write(
    _ batches: [CommandBatch], from index: UInt64? = nil, term: Term = 1, commit: UInt64? = nil
  ) throws {
    guard let log else { return }
    let first = index ?? log.last.index.rawValue + 1
    let entries = batches.enumerated().map { place, batch in
      let index = first + UInt64(place)
      return Entry(
        index: LogIndex(index), term: term, proposedAt: Self.time(Int64(index)),
        payload: .command(batch.encoded()))
    }
    try write(entries, term: term, commit: commit)
  }

  func write(_ entries: [Entry], term: Term = 1, commit: UInt64? = nil) throws {
    let state = HardState(
      term: term, commit: LogIndex(commit ?? log?.hardState.commit.rawValue ?? 0))
    try log?.append(hardState: state, entries: entries)
    try log?.sync()
  }

  func write(_ commands: Command..., commit: UInt64? = nil) throws {
    try write(commands.map { CommandBatch($0) }, commit: commit)
  }

  static func node(_ name: NodeID) -> Command {
    .upsertNode(NodeDescriptor(id: name, rpcEndpoint: "\(name):1"))
  }

  func data() throws -> DataDirectory { try DataDirectory(path: path) }

  func file(_ name: String) -> URL { URL(fileURLWithPath: path + "/" + name) }

  func names(in folder: String) throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: path + "/" + folder).sorted()
  }

  /// Turns a bit over.
  func damage(_ name: String, at offset: Int) throws {
    var bytes = try Data(contentsOf: file(name))
    bytes[offset] ^= 4
    try bytes.write(to: file(name))
  }

  /// The names and contents of all files, to see that nothing has changed.
  func contents() throws -> [String: Data] {
    var contents: [String: Data] = [:]
    for name in try FileManager.default.subpathsOfDirectory(atPath: path) {
      contents[name] = try? Data(contentsOf: file(name))
    }
    return contents
  }
}
