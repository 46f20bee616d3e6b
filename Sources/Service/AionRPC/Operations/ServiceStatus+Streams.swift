import AionCatalog
public import AionModel
import AionWire

// Streams of PostgreSQL's replication protocol (Docs/Shards/Subscriptions.md).

extension ServiceStatus {
  /// Counters of streams since the start of the member.
  public struct Streams: Hashable, Sendable, Codable {
    public var started: UInt64
    package var succeeded: UInt64
    public var failed: UInt64
    /// The streams among `started` that were not the first from or to the same process.
    package var reconnects: UInt64
    /// Bytes of changes.
    public var bytes: UInt64
    /// The receivers' reports of their position.
    package var statusUpdates: UInt64

    package init(
      started: UInt64 = 0, succeeded: UInt64 = 0, failed: UInt64 = 0, reconnects: UInt64 = 0,
      bytes: UInt64 = 0, statusUpdates: UInt64 = 0
    ) {
      self.started = started
      self.succeeded = succeeded
      self.failed = failed
      self.reconnects = reconnects
      self.bytes = bytes
      self.statusUpdates = statusUpdates
    }
  }

  /// A node with a standby of a PostgreSQL.
  public struct Standby: Hashable, Sendable, Codable {
    public var node: NodeID
    /// PostgreSQL's name for the state: `streaming`, `catchup` or `startup`. It is `silent` if the
    /// primary still reports `streaming`, but has not heard from the standby for 20 seconds.
    public var state: String
    /// The bytes of the log that the standby has not replayed yet; nil if it does not report them.
    public var lag: UInt64?
    /// Whether learners on the node may become voters.
    public var isCaughtUp: Bool

    package init(node: NodeID, state: String, lag: UInt64?, isCaughtUp: Bool) {
      self.node = node
      self.state = state
      self.lag = lag
      self.isCaughtUp = isCaughtUp
    }
  }

  /// The standbys of a PostgreSQL server, as its primary reports them to the leader.
  public struct Primary: Hashable, Sendable, Codable {
    /// The reason why the primary reports nothing, or that there are two primaries; nil if there is
    /// no problem, and on members other than the leader.
    public var problem: String?
    /// The standbys on nodes, by name; empty on members other than the leader.
    public var standbys: [Standby]
    /// Counters of their streams while the member was the leader.
    public var streams: Streams

    package init(problem: String? = nil, standbys: [Standby] = [], streams: Streams = Streams()) {
      self.problem = problem
      self.standbys = standbys
      self.streams = streams
    }
  }
}

// MARK: - Encoding

extension ServiceStatus.Streams {
  func encode(into writer: inout WireWriter) {
    let counts = [started, succeeded, failed, reconnects, bytes, statusUpdates]
    for (number, count) in zip((1 as UInt32)..., counts) { writer.varint(number, count) }
  }

  init(_ fields: MessageFields) throws(WireError) {
    self.init(
      started: try fields.number(1), succeeded: try fields.number(2),
      failed: try fields.number(3), reconnects: try fields.number(4),
      bytes: try fields.number(5), statusUpdates: try fields.number(6))
  }
}

extension ServiceStatus.Standby {
  fileprivate func encode(into writer: inout WireWriter) {
    writer.string(1, node.name)
    writer.string(2, state)
    if let lag { writer.alwaysVarint(3, lag) }
    writer.bool(4, isCaughtUp)
  }

  fileprivate init(_ fields: MessageFields) throws(WireError) {
    self.init(
      node: try fields.node(1), state: try fields.text(2),
      lag: try fields.has(3) ? try fields.number(3) : nil,
      isCaughtUp: try fields.number(4) != 0)
  }
}

extension ServiceStatus.Primary {
  func encode(into writer: inout WireWriter) {
    writer.string(1, problem ?? "")
    for standby in standbys { writer.message(2) { standby.encode(into: &$0) } }
    writer.message(3) { streams.encode(into: &$0) }
  }

  init(from reader: inout WireReader) throws(WireError) {
    self.init()
    while let field = try reader.next() {
      switch field.number {
      case 1: problem = try reader.string(field)
      case 2:
        standbys.append(try ServiceStatus.Standby(MessageFields(try reader.message(field))))
      case 3: streams = try ServiceStatus.Streams(MessageFields(try reader.message(field)))
      default: try reader.skip(field)
      }
    }
  }
}
