import AionModel
import AionRPC
import ArgumentParser

struct Resolve: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "resolve",
    abstract: "Show the leaders to which reads of a table, or the write of a key, must go.",
    discussion: """
      SEALED appears if a shard waits for a failover; LEADER is then its last leader.
      Without --certificate, --key means the same as --row-key.
      """)

  @Argument(help: TableName.help) var table: TableName
  @Option(help: "The key to be written. Without it, the leaders of all shards are shown.")
  var rowKey: String?
  @OptionGroup var connection: Connection

  func run() async throws {
    var (connection, key) = (connection, rowKey)
    if key == nil, connection.certificate == nil { key = connection.key.take() }
    try await connection.show { plane in
      let table = try await plane.key(of: table)
      let leaders =
        if let key {
          [try await plane.resolveWriteShard(of: table, key: Array(key.utf8))]
        } else {
          try await plane.resolveReadShards(of: table)
        }
      var sheet = Sheet("shard", "leader", "epoch")
      for leader in leaders {
        sheet.add(
          .text("\(leader.shard)"), .text("\(leader.node)"), .number(leader.leaseEpoch.rawValue))
      }
      let keys = leaders.map { ShardKey(table: table, shard: $0.shard) }
      sheet = sheet.showing(try await plane.seals(), of: keys)
      let addresses = Dictionary(try await plane.nodes().map { ($0.id, $0.rpcEndpoint) }) { $1 }
      sheet.add(column: "address", leaders.map { Sheet.Cell(addresses[$0.node]) })
      return sheet
    }
  }
}
