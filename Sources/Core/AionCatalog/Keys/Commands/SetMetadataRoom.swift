public import AionModel
import AionText
import AionWire

struct SetMetadataRoom: CatalogCommand {
  static let kind = "setMetadataRoom"
  static let field: UInt32 = 62
  let room: ByteCount

  var levels: CommandLevels { .since(.setsRoom) }
  var proposer: Proposer { .client }
  var hazards: [Hazard] { [] }
  var keys: CommandKeys { .catalog }
  var subjects: CommandSubjects { .init(movesNoVersion: true) }
  var fields: JSONFields { ["to": .number(Int64(room.bytes))] }

  func write(to words: inout Words) { words.add("set the room for metadata to \(room)") }

  func encode(into writer: inout WireWriter) { writer.sint(1, Int64(room.bytes)) }

  static func read(_ message: MessageFields, names: inout NodeNames) throws(WireError) -> Command {
    .setMetadataRoom(ByteCount(Int(try message.signed(1) ?? 0)))
  }

  func apply(to state: inout ClusterState) throws(ClusterError) -> CommandOutcome {
    guard room <= Limits.largestMetadataRoom else {
      throw Refusals.invalidArgument("the room for metadata can be 2 GiB at most")
    }
    guard room >= state.snapshot.metadataLength else {
      throw Refusals.invalidArgument(
        "the metadata takes \(state.snapshot.metadataLength.bytes) bytes, which is more than a "
          + "room of \(room.bytes); delete keys first")
    }
    var cluster = state.snapshot.cluster
    guard cluster.metadataRoom != room else { return .done }
    cluster.metadataRoom = room
    state.put(cluster)
    return .done
  }
}

extension ClusterSnapshot {
  /// The most that all metadata may take: keys, values, and 128 bytes for each entry.
  public var metadataRoom: ByteCount {
    clusterRecords.read(.cluster) { $0.record.metadataRoom } ?? Limits.metadataLength
  }

  /// For people, such as "3 MiB of 256 MiB".
  package var useOfRoom: String {
    "\(metadataLength) of \(metadataRoom)"
      + (keptKeysLength > .zero ? ", and dropped databases keep \(keptKeysLength)" : "")
  }

  func hasMetadataRoom(for growth: Int) -> Bool {
    metadataLength.bytes + growth <= metadataRoom.bytes
  }

  /// - Parameter growth: In bytes; negative if the metadata shrinks.
  /// - Throws: `Refusals.overLimit`.
  package func requireMetadataRoom(
    for growth: Int, beside reserve: ByteCount = .zero
  ) throws(ClusterError) {
    // Only holds can take a store beyond its room, and they must not stop the writes that empty it.
    guard growth > 0 else { return }
    try require(
      metadataLength.bytes + growth, atMost: (metadataRoom + reserve).bytes,
      ClusterError.allMetadata)
  }
}

/// How much of the room for metadata is taken.
public struct MetadataUsage: Hashable, Sendable {
  /// The keys and values, and 128 bytes for each entry.
  public let used: ByteCount
  /// The most that they may take; `setMetadataRoom` changes it.
  public let room: ByteCount

  package init(used: ByteCount, room: ByteCount) {
    self.used = used
    self.room = room
  }
}

extension ClusterError {
  static let allMetadata = "bytes of all metadata"

  package var isOfFullRoom: Bool {
    Refusals.overLimit ~= self && message.hasPrefix(Self.allMetadata)
  }

  /// The refusal of a full quota, or of too many rows, with what a program can do. The state
  /// machine's own text cannot change, because sessions store it.
  package var withAdvice: ClusterError {
    guard isOfFullRoom || isOfTooManyRows else { return self }
    let advice =
      isOfFullRoom
      ? "; delete keys, or raise that limit with setMetadataRoom"
      : "; to delete many keys, use deleteAll with inSteps"
    guard !message.hasSuffix(advice) else { return self }
    return .other(sqlState: sqlState, message: message + advice)
  }
}
