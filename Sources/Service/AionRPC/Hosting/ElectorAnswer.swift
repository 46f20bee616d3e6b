// aion.v1.ElectorAnswer (Docs/schema/aion/v1/leadership.proto)

import AionCatalog
package import AionLeadership
import AionModel
package import AionWire

/// The answer to an `ElectorRequest`.
package enum ElectorAnswer: Hashable, Sendable {
  case restore(RestoreComparison)
  case view(status: Int, html: String)
  /// The first `orphanLimit` of them, and their number.
  case orphans([Orphan], total: Int)
  case space(SpaceReport)
  case risks(Risks)
  /// None for a reserved stop. Release 0.3.0 sends and expects every answer as lines.
  case lines([String])

  package static let orphanLimit = 10_000

  package var asLines: [String] {
    switch self {
    case .restore(let report): report.lines
    case .view(let status, let html): ["\(status)", html]
    case .lines(let lines): lines
    case .space: []
    case .risks(let risks): risks.warnings
    case .orphans(let orphans, _): orphans.map { "\($0.copy.shard) on \($0.node)" }
    }
  }

  /// Empty from a leader of release 0.3.0, which takes the request for a survey.
  package var asSpace: SpaceReport { if case .space(let report) = self { report } else { .init() } }

  /// Nil from a leader before release 0.5.0.
  package var asRisks: Risks? { if case .risks(let risks) = self { risks } else { nil } }

  /// Also from a leader of release 0.3.0.
  package var asView: (status: Int, html: String)? {
    switch self {
    case .view(let status, let html): (status, html)
    case .lines(let lines) where lines.count == 2: Int(lines[0]).map { ($0, lines[1]) }
    case .lines, .restore, .orphans, .space, .risks: nil
    }
  }
}

extension ElectorAnswer: WireMessage {
  package func encode(into writer: inout WireWriter) {
    switch self {
    case .lines(let lines): for line in lines { writer.string(2, line) }
    case .space(let report): writer.message(8) { report.encode(into: &$0) }
    case .risks(let risks):
      writer.message(9) { fields in
        for line in risks.warnings { fields.string(1, line) }
        for key in risks.endangered { fields.message(2) { key.encode(into: &$0) } }
      }
    case .view(let status, let html):
      writer.message(5) { fields in
        fields.varint(1, UInt64(clamping: status))
        fields.string(2, html)
      }
    case .orphans(let orphans, let total):
      writer.message(7) { list in
        for orphan in orphans {
          list.message(1) { fields in
            fields.string(1, orphan.node.name)
            fields.message(2) { orphan.copy.encode(into: &$0) }
          }
        }
        list.varint(2, UInt64(clamping: total))
      }
    case .restore(let report):
      writer.message(6) { fields in
        fields.varint(1, UInt32(report.stage.rawValue))
        for finding in report.findings { fields.message(2) { finding.encode(into: &$0) } }
        fields.varint(3, UInt64(clamping: report.omitted))
      }
    }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    let answer = try MessageFields(consuming: &reader)
    if let view = try answer.message(5) {
      self = .view(status: try view.count(1), html: try view.text(2))
    } else if let report = try answer.message(8) {
      self = .space(try SpaceReport(report))
    } else if let fields = try answer.message(9) {
      var risks = Risks()
      risks.warnings = try fields.texts(1)
      for key in try fields.messages(2) {
        risks.endangered.append(try ShardKey(MessageFields(key)))
      }
      self = .risks(risks)
    } else if let list = try answer.message(7) {
      let orphans = try list.messages(1).map { each throws(WireError) in
        Orphan(try HeldCopy(MessageFields(each).required(2)), on: try MessageFields(each).node(1))
      }
      self = .orphans(orphans, total: try list.count(2))
    } else if let report = try answer.message(6) {
      var findings: [RestoreComparison.Finding] = []
      var omitted = Int(try report.number32(3))
      for message in try report.messages(2) {
        if let known = try RestoreComparison.Finding(MessageFields(message)) {
          findings.append(known)
        } else {
          omitted += 1
        }
      }
      self = .restore(
        RestoreComparison(try report.enumerated(1), findings: findings, omitted: omitted))
    } else {
      self = .lines(try answer.texts(2))
    }
  }
}

extension RestoreComparison.Finding {
  fileprivate func encode(into writer: inout WireWriter) {
    func head(_ kind: UInt32, _ key: ShardKey?) {
      writer.varint(1, kind)
      if let key { writer.message(2) { key.encode(into: &$0) } }
    }
    switch self {
    case .missingNode(let node):
      head(1, nil)
      writer.nodes(3, [node])
    case .unknownShard(let key): head(2, key)
    case .split(let key, let start):
      head(3, key)
      writer.bytes(7, start)
    case .notHeld(let key): head(4, key)
    case .changed(let key, let now, let backup):
      head(5, key)
      writer.nodes(3, now.nodes)
      writer.varint(4, now.epoch.rawValue)
      writer.nodes(5, backup.nodes)
      writer.varint(6, backup.epoch.rawValue)
    case .waiting(let key, let nodes):
      head(6, key)
      writer.nodes(3, nodes)
    case .orphan(let key): head(7, key)
    case .newTable(let table, let name):
      head(8, ShardKey(table: table, shard: 0))
      writer.string(8, name)
    case .undropped(let table): head(9, ShardKey(table: table, shard: 0))
    case .dropped(let table): head(10, ShardKey(table: table, shard: 0))
    case .disowned(let table): head(11, ShardKey(table: table, shard: 0))
    case .renamed(let table, let name):
      head(12, ShardKey(table: table, shard: 0))
      writer.string(8, name)
    case .renamedDatabase(let id, let name):
      head(13, ShardKey(database: id, relation: 0, shard: 0))
      writer.string(8, name)
    case .forcing(let key, let holders, let leftOut):
      head(14, key)
      writer.nodes(3, holders)
      writer.nodes(9, leftOut)
    case .consequence(let fate, let count):
      head(15, nil)
      writer.varint(10, UInt32(fate.rawValue))
      writer.varint(11, UInt64(clamping: count))
    }
  }

  /// Nil for a kind of a later release.
  fileprivate init?(_ fields: MessageFields) throws(WireError) {
    func holders(_ first: UInt32) throws(WireError) -> RestoreComparison.Holders {
      .init(try fields.nodes(first), at: PlacementEpoch(try fields.number(first + 1)))
    }
    switch try fields.number(1) {
    case 1: self = .missingNode(try fields.node(3))
    case 2: self = .unknownShard(try fields.shard(2))
    case 3: self = .split(try fields.shard(2), at: try fields.bytes(7))
    case 4: self = .notHeld(try fields.shard(2))
    case 5: self = .changed(try fields.shard(2), now: try holders(3), inBackup: try holders(5))
    case 6: self = .waiting(try fields.shard(2), for: try fields.nodes(3))
    case 7: self = .orphan(try fields.shard(2))
    case 8: self = .newTable(try fields.shard(2).table, name: try fields.text(8))
    case 9: self = .undropped(try fields.shard(2).table)
    case 10: self = .dropped(try fields.shard(2).table)
    case 11: self = .disowned(try fields.shard(2).table)
    case 12: self = .renamed(try fields.shard(2).table, name: try fields.text(8))
    case 13: self = .renamedDatabase(try fields.shard(2).database, name: try fields.text(8))
    case 14:
      self = .forcing(
        try fields.shard(2), holders: try fields.nodes(3), leftOut: try fields.nodes(9))
    case 15: self = .consequence(try fields.enumerated(10), shards: try fields.count(11))
    default: return nil
    }
  }
}
