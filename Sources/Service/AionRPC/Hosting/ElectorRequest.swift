// aion.v1.ElectorRequest (Docs/schema/aion/v1/leadership.proto)

package import AionCatalog
package import AionLeadership
package import AionModel
package import AionWire

/// A service whose leader runs the elections of hosted shards.
package protocol HostService: Sendable {
  func answer(host request: HostRequest) async throws(ClusterError) -> HostAnswer

  func answer(
    elector request: ElectorRequest, author: ChangeOrigin.Author?
  ) async throws(ClusterError) -> ElectorAnswer
}

/// A request that needs the reports of hosts, which only the leader has.
package enum ElectorRequest: Hashable, Sendable, GroupRequest {
  /// Reserves a stop, and waits for the leaders to leave.
  case stop([NodeID], for: TimeToLive, cause: String? = nil)
  /// Seals a shard, so that this node leads it next.
  case failOver(ShardKey, to: NodeID)
  /// Compares a restored catalog with the copies of the hosts.
  case survey
  /// `force`: although nodes are missing, or copies would be dropped.
  case confirm(force: Bool)
  /// The view of the console at this path and query. The answer is its status and its HTML.
  case view(String)
  /// Lists the orphans of a table, or of all.
  case orphans(of: TableKey?, purge: Bool)
  /// The disks of the nodes, and the sizes of the tables.
  case space
  /// A leader before release 0.5.0 takes it for a survey.
  case risks(of: [Command])
  /// Tells any member that a backup was saved. Before release 0.5.0 it is a survey, too.
  case noteBackup

  package var mayBeRepeated: Bool { true }
  package var isShort: Bool { false }

  /// The number of the request among the operations.
  static var number: UInt32 { 15 }

  package func encode(into writer: inout WireWriter) {
    writer.message(Self.number) { fields in
      switch self {
      case .stop(let nodes, let limit, let cause):
        fields.nodes(1, nodes)
        fields.varint(2, limit.milliseconds)
        if let cause { fields.string(12, cause) }
      case .failOver(let shard, let node):
        fields.nodes(1, [node])
        fields.message(8) { shard.encode(into: &$0) }
      case .survey: break
      case .noteBackup: fields.bool(11, true)
      case .space: fields.bool(9, true)
      case .risks(let commands):
        fields.message(10) { CommandBatch(commands).encode(into: &$0) }
      case .confirm(let force): fields.alwaysVarint(3, force ? 1 : 0)
      case .view(let target): fields.string(4, target)
      case .orphans(let table, let purges):
        fields.alwaysVarint(6, purges ? 1 : 0)
        if let table { fields.message(7) { table.encode(into: &$0) } }
      }
      fields.bool(5, true)
    }
  }

  /// Whether the sender of this request reads more than `ElectorAnswer.lines`.
  static func readsTypedAnswers(_ reader: WireReader) throws(WireError) -> Bool {
    try MessageFields(reader).required(number).number(5) != 0
  }

  /// - Throws: `missingField` for any other request.
  package init(from reader: inout WireReader) throws(WireError) {
    let fields = try MessageFields(reader).required(Self.number)
    if let limit = try fields.timeToLive(2) {
      self = .stop(try fields.nodes(1), for: limit, cause: try fields.texts(12).last)
    } else if let shard = try fields.message(8) {
      self = .failOver(try ShardKey(shard), to: try fields.node(1))
    } else if try fields.has(6) {
      self = .orphans(
        of: try fields.message(7).map { key throws(WireError) in try TableKey(key) },
        purge: try fields.number(6) != 0)
    } else if try fields.number(9) != 0 {
      self = .space
    } else if var batch = try fields.messages(10).last {
      var names = NodeNames()
      self = .risks(of: try CommandBatch(from: &batch, names: &names).commands)
    } else if try fields.number(11) != 0 {
      self = .noteBackup
    } else if try fields.has(4) {
      self = .view(try fields.text(4))
    } else {
      self = try fields.has(3) ? .confirm(force: try fields.number(3) != 0) : .survey
    }
  }
}

extension OperationServer {
  func answer(
    host request: HostRequest, through items: ItemStream
  ) async throws(ClusterError) -> OperationAnswer {
    guard let service = service as? any HostService else { throw .watchesNoShards }
    let answer = try await service.answer(host: request)
    for page in answer.pages {
      guard await items.send(page) else { throw .cancelled }
    }
    return .heartbeat(answer.heartbeat)
  }

  func send(
    _ request: ElectorRequest, isTyped: Bool, of client: ClientIdentity, through items: ItemStream
  ) async throws(ClusterError) {
    guard let service = service as? any HostService else { throw .watchesNoShards }
    if case .stop(_, _, let cause?) = request { try checkLength(ofCause: cause) }
    guard request != .noteBackup || client.readsPasswords else {
      throw .other(sqlState: "42501", message: "the role \(client.roleName) saves no backups")
    }
    let answer = try await service.answer(elector: request, author: client.origin.author)
    let page = isTyped ? answer : .lines(answer.asLines)
    guard await items.send(page.encoded()) else { throw .cancelled }
  }
}
