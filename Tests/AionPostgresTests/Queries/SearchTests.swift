import AionCatalog
import AionModel
import AionPostgres
import AionRPC
import AionSQL
import Testing

@Suite("Shards and replicas are found by their keys and nodes")
struct SearchTests {
  private let reader: Reader
  private let keys: [ShardKey]

  /// Three databases with three tables of four shards each; one database is in no catalog.
  init() throws {
    let source = try MemorySource()
    for database in 2...4 as ClosedRange<UInt32> {
      for relation in [100, 200, 300] as [RelationID] {
        for shard in 0..<4 as Range<UInt32> {
          let key = ShardKey(
            database: DatabaseID(database), relation: relation, shard: ShardID(shard))
          let (first, second): (NodeID, NodeID) =
            shard % 2 == 0 ? ("node-a", "node-b") : ("node-b", "node-c")
          try source.apply(
            CommandBatch(
              .upsertShard(
                ShardDescriptor(
                  key: key,
                  placements: [
                    ShardPlacement(shard: key.shard, node: first, role: .leader),
                    ShardPlacement(shard: key.shard, node: second, role: .follower),
                  ]))))
        }
      }
    }
    reader = Reader(source: source, user: SessionUser("root", as: .admin))
    keys = source.snapshot.shards().map(\.key)
  }

  @Test(
    "Whatever is known of them, the rows are those that fit",
    arguments: [
      "{d} = 3", "{t} = 200", "{s} = 1", "{n} = 'node-b'", "{n} = 'nosuch'", "{n} = ''",
      "{t} = 200 AND {s} = 1", "{d} = 3 AND {s} = 2", "{d} = 3 AND {t} = 300 AND {s} = 3",
      "{t} IN (100, 300, 301)", "{s} IN (0, 3) AND {n} = 'node-a'", "{t} BETWEEN 150 AND 300",
      "{d} >= 3", "{d} > 2 AND {d} < 4", "{d} > 2 AND {t} = 100 AND {s} > 1", "{s} < 2",
      "{d} = 2 AND {t} > 100", "{d} = 2 AND {t} <= 200 AND {s} = 0", "{t} = 200 AND {s} >= 2",
      "{s} = 1.5", "{t} = 100 AND {s} > 0.5", "{d} = 2 AND {t} < 250.5", "{d} = 1e30",
      "{d} = NULL", "{d} < 0", "{t} = -1", "{t} > -5 AND {d} = 2", "{s} > 4294967295",
      "{d} = 5000000000", "{t} > 9223372036854775806", "{d} = 2 AND {d} = 3",
      "{s} = 1 OR {t} = 200 AND {n} = 'node-a'", "NOT {s} = 1 AND {d} = 4",
    ])
  func conditions(condition: String) throws {
    for (table, node) in [("shards", "leader"), ("replicas", "node")] {
      let known = [("{d}", "database_id"), ("{t}", "table_id"), ("{s}", "shard"), ("{n}", node)]
      let text = "SELECT * FROM \(table) WHERE "
      let order = " ORDER BY 1, 2, 3, 4"
      let found = try reader.rows(
        text + known.reduce(condition) { $0.replacing($1.0, with: $1.1) } + order)
      // SQLite cannot look for the value of an expression, and so reads all.
      let expected = try reader.rows(
        text
          + known.reduce(condition) { $0.replacing($1.0, with: "coalesce(\($1.1), NULL)") } + order)
      #expect(found == expected, "\(table)")
      #expect(found.first?.hasPrefix("error") != true)
    }
  }

  @Test("Replicas of a role are those that fit, and no others are read")
  func roles() throws {
    for role in ["leader", "follower", "learner", "Leader", ""] {
      for rest in ["", " AND node = 'node-b'", " AND shard = 1", " OR node = 'node-c'"] {
        let (found, expected) = try (
          reader.rows("SELECT * FROM replicas WHERE role = '\(role)'\(rest) ORDER BY 1, 2, 3, 4"),
          reader.rows(
            "SELECT * FROM replicas WHERE role || '' = '\(role)'\(rest) ORDER BY 1, 2, 3, 4")
        )
        #expect(found == expected, "\(role)\(rest)")
      }
    }
    #expect(try reader.rows("SELECT count(*) FROM replicas WHERE role = 'leader'") == ["36"])
    #expect(try reader.rows("SELECT count(*) FROM replicas WHERE role = NULL") == ["0"])
    #expect(
      try reader.rows("SELECT count(*) FROM shards WHERE epoch = 7")
        == reader.rows("SELECT count(*) FROM shards WHERE epoch + 0 = 7"))
  }

  @Test("Joins find them row by row")
  func joins() throws {
    #expect(
      try reader.rows(
        """
        SELECT v.t, v.s, r.node FROM (VALUES (100, 1), (300, 2), (400, 0)) v(t, s)
        LEFT JOIN replicas r ON r.table_id = v.t AND r.shard = v.s AND r.database_id > 3
        ORDER BY 1, 3
        """) == ["100|1|node-b", "100|1|node-c", "300|2|node-a", "300|2|node-b", "400|0|null"])
    #expect(
      try reader.rows(
        """
        SELECT n, (SELECT count(*) FROM replicas WHERE node = n AND database_id = 2)
        FROM unnest(ARRAY['node-a', 'node-b', 'node-d']) n ORDER BY 1
        """) == ["node-a|6", "node-b|12", "node-d|0"])
  }

  /// Conditions on the columns of the key, and the keys that fit.
  struct Search: Sendable {
    typealias Condition = (column: Int, test: ShardConditions.Test, value: Int64)

    var conditions: [Condition]
    var databases: ClosedRange<DatabaseID> = 0...9
    var relations: ClosedRange<RelationID> = 0...999
    var shards: ClosedRange<ShardID> = 0...9

    func fits(_ key: ShardKey) -> Bool {
      databases.contains(key.database) && relations.contains(key.table.relation)
        && shards.contains(key.shard)
    }
  }

  private static let searches = [
    Search(conditions: [(0, .equal, 3)], databases: 3...3),
    Search(conditions: [(1, .equal, 200)], relations: 200...200),
    Search(conditions: [(2, .equal, 3)], shards: 3...3),
    Search(conditions: [(0, .atLeast, 3), (2, .equal, 3)], databases: 3...9, shards: 3...3),
    Search(
      conditions: [(1, .equal, 200), (2, .atLeast, 1), (2, .atMost, 2)], relations: 200...200,
      shards: 1...2),
    Search(
      conditions: [(0, .equal, 2), (1, .atLeast, 150), (1, .atMost, 250)], databases: 2...2,
      relations: 150...250),
    Search(conditions: [(1, .equal, 150)], relations: 150...150),
  ]

  @Test("No other shard is read on the way", arguments: searches)
  func search(search: Search) throws {
    var plan = 0
    for condition in search.conditions {
      plan |= 1 << (try #require(ShardConditions.bit(condition.column, condition.test)))
    }
    let values = search.conditions.map { SQLValue.integer($0.value) }
    let conditions = try #require(ShardConditions(plan, values))
    var found = ShardSearch(conditions, in: reader.source.snapshot)
    var shards: [ShardKey] = []
    while case let part = found.next(3), !part.isEmpty { shards += part.map(\.key) }
    #expect(shards == keys.filter(search.fits))
  }
}
