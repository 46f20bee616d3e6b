import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import SupervisorSupport
import Testing

/// Carries out the commands of a transcript (fixtures/leadership/README.md).
final class TranscriptPlayer {
  private let cluster: HostedCluster
  private let key = HostedCluster.key
  private var backup = ClusterSnapshot()
  private var lines: [String] = []
  /// An assignment that reads like the last one of its replica is left out.
  private var shown: [NodeID: [ShardKey: String]] = [:]

  init() throws {
    cluster = try HostedCluster()
    cluster.onEntry = { [unowned self] batch in
      let cause = batch.origin?.cause(of: key).map { " (\($0))" } ?? ""
      lines += batch.commands.map { "entry \(cluster.state.applied): \($0)\(cause)" }
    }
    cluster.onCall = { [unowned self] node, call in
      switch call {
      case .assign(let own):
        let next = own.nextVoters.isEmpty ? "" : ", next \(own.nextVoters)"
        let line = "\(own.duty) \(own.shard) at \(own.epoch), voters \(own.voters)\(next)"
        guard shown[node, default: [:]].updateValue(line, forKey: own.shard) != line else { return }
        lines.append("  \(node): \(line)")
      case .drop(let shard): lines.append("  \(node): drop \(shard)")
      case .status: break
      }
    }
  }

  func run(_ command: String) throws -> [String] {
    let words = command.split(separator: " ").map(String.init)
    do { try run(words[0], Array(words.dropFirst())) } catch let error as ClusterError {
      lines.append("refused: \(error.message)")
    }
    let printed = exchange(&lines, with: []).map { $0.replacing("\(key.table)/", with: "") }
    return printed.isEmpty ? ["ok"] : printed
  }

  private func run(_ name: String, _ arguments: [String]) throws {
    let nodes = try arguments.map { try NodeID($0) }
    switch name {
    case "wait": try cluster.pass(.milliseconds(try #require(Int(arguments[0].dropLast(2)))))
    case "write": cluster.write(try #require(UInt64(arguments[1])), to: key, on: nodes[0])
    case "lag": cluster.lagging = Set(nodes)
    case "kill": for node in nodes { cluster.hosts[node] = nil }
    case "start", "start-empty":
      for node in nodes { try cluster.start(node, withEmptyDisk: name != "start") }
    case "lead": try cluster.apply(.changeShard(key, to: .leader(nodes[0])))
    case "place":
      let wanted = nodes.map {
        ShardPlacement(shard: 0, node: $0, role: $0 == nodes[0] ? .leader : .follower)
      }
      try cluster.apply(.changeShard(key, to: .placements(wanted)))
    case "lose": cluster.copies[nodes[0]]?[key] = nil
    case "rebuild": try cluster.apply(.rebuildCopy(key, on: nodes[0]))
    case "drop": try cluster.apply(.dropKeeping(.table(key.table)))
    case "undrop": try cluster.apply(.undrop(.table(key.table)))
    case "split": try cluster.apply(.changeShard(key, to: .split(at: nil)))
    case "force": try cluster.apply(.changeShard(key, to: .survivor))
    case "backup": backup = cluster.state
    case "restore":
      let time = WallTime(nanosecondsSince1970: 1_000_000_000)
      cluster.changeLeader(restoring: try backup.refounded(at: time, savedAt: nil))
    case "survey", "confirm":
      let answer = try cluster.ask(
        name == "survey" ? .surveyRestore : .confirmRestore(force: false, by: nil))
      if case .restore(let comparison) = answer { lines += comparison.lines }
    case "status": for shard in cluster.state.shards() { lines += status(of: shard) }
    default: Issue.record("unknown command \(name)")
    }
  }

  private func status(of shard: ShardDescriptor) -> [String] {
    let replicas = shard.placements.map { replica in
      let lease = cluster.hosts[replica.node]?.leaseEpoch(of: shard.key, at: cluster.now)
      let position = cluster.copies[replica.node]?[shard.key] ?? .zero
      return "\(replica.node) \(replica.role) at \(position)" + (lease == nil ? "" : " with lease")
    }
    return ["\(shard.key): \(replicas.joined(separator: ", "))"]
      + cluster.survey.lines(about: shard).map { "  \($0)" }
  }
}
