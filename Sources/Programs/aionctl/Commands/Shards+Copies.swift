import AionLeadership
import AionModel
import AionOutput
import AionPlane
import AionRPC
import ArgumentParser

extension Shards {
  struct Rebuild: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "rebuild",
      abstract: "Replace a corrupt copy of a granted shard.",
      discussion: """
        The copy stops counting at once. It is erased once a majority of the voters does without \
        it, and is then filled from the leader. aionctl shards why shows the progress.

        In a shard of one or two voters the others are no majority, so the rebuild needs --force \
        and may lose writes.
        """)

    @Argument(help: ShardName.help) var shard: ShardName
    @Argument(help: "The node of the copy.", completion: .nodes, transform: { try NodeID($0) })
    var node: NodeID
    @Flag(help: "Also if the other voters are no majority. Writes may be lost.") var force = false
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.run { plane in
        let key = try await plane.key(of: shard)
        try await plane.propose(
          approving: .rebuildCopy(key, on: node, force: force), isConfirmed: yes)
        Message.print("aionctl: the rebuild has begun; see aionctl shards why \(key)")
      }
    }
  }

  struct Orphans: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "orphans",
      abstract: "List the copies that hosts keep without an assignment, or purge them.",
      discussion: """
        An orphan may have the only copy of its rows. After a restore, try aionctl shards confirm \
        first: it adopts tables. Only live nodes are listed; a purge also reaches the others.

        Orphans come from restores, from disks that were away for long, and from copies that are \
        older than the node's first host. An engine that elects its own leaders is not told to \
        stop an orphan that it is running. Automatic table ids skip the ids of orphans; a new \
        table with such an id cannot use the orphan's node until the orphan is purged. Over HTTP, \
        GET /v1/orphans lists them, and DELETE /v1/orphans/2/16390 purges those of a table.
        """)

    @Argument(help: "A table, as database/id. (default: all)") var table: TableName?
    @Flag(help: "Have the hosts delete them. Asks first; a script needs --yes.") var purge = false
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.show { plane in
        var key: TableKey?
        if let table { key = try await plane.key(of: table) }
        var sheet = Sheet("shard", "node", "name", "position")
        let (orphans, total) = try await plane.askLeader(OrphanRequest(of: key, purge: false))
        if total > orphans.count {
          Message.print("aionctl: these are the first \(orphans.count) of \(total)")
        }
        let tables = purge ? Set(orphans.map(\.table.table)).sorted() : []
        try Question.confirmDrop(
          of: "the orphans of \(counted(tables.count, "table")) for ever",
          isConfirmed: yes || tables.isEmpty)
        for table in tables { _ = try await plane.askLeader(OrphanRequest(of: table, purge: true)) }
        for orphan in orphans {
          sheet.add(
            .text("\(orphan.copy.shard)"), .text(orphan.node.name), Sheet.Cell(orphan.tableName),
            .text("\(orphan.copy.position)"))
        }
        return sheet
      }
    }
  }
}
