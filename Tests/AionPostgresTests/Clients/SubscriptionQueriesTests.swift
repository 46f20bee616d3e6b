import AionPostgres
import AionRPC
import AionSQL
import Testing

/// The statements are those of PostgreSQL 15, as it sent them.
@Suite("A subscription learns what is published")
struct SubscriptionQueriesTests {
  private let reader: Reader

  init() throws { reader = Reader(source: try .sample(), user: SessionUser("root", as: .admin)) }

  private func number(_ table: String) throws -> String {
    try reader.rows("SELECT '\(table)'::regclass::oid")[0]
  }

  @Test("Publications and their tables")
  func tables() throws {
    let publications = """
      SELECT t.pubname FROM
       pg_catalog.pg_publication t WHERE
       t.pubname IN ('catalog', 'none')
      """
    #expect(try reader.rows(publications) == ["catalog"])
    let tables = { (publication: String) in
      """
      SELECT DISTINCT t.schemaname, t.tablename\u{20}
      , t.attnames
      FROM pg_catalog.pg_publication_tables t
       WHERE t.pubname IN ('\(publication)')
      """
    }
    #expect(
      try reader.rows(tables("catalog")).sorted() == [
        "public|databases|{id,name,owner,encoding,lc_collate,lc_ctype,tablespace_id,"
          + "connection_limit,is_template,allows_connections,created_at}",
        "public|nodes|{node,endpoint,is_live,is_draining,time_to_live,registered_at}",
        "public|replicas|{database_id,table_id,shard,node,role,epoch}",
        "public|roles|{name,can_login,is_superuser,can_create_databases,can_create_roles,inherits,"
          + "connection_limit,valid_until,has_password}",
        "public|shards|{database_id,table_id,shard,leader,epoch,voters,learners}",
      ])
    #expect(
      try reader.rows(tables("changes"))
        == ["public|changes|{log_index,number,proposed_at,command}"])
  }

  @Test("What kind of table it is")
  func kind() throws {
    let query = """
      SELECT c.oid, c.relreplident, c.relkind  FROM pg_catalog.pg_class c  INNER JOIN \
      pg_catalog.pg_namespace n        ON (c.relnamespace = n.oid) WHERE n.nspname = 'public'   \
      AND c.relname = 'nodes'
      """
    #expect(try reader.rows(query) == ["\(try number("nodes"))|d|r"])
  }

  @Test(
    "Which columns are sent, where not all are; and that all rows are",
    arguments: [("nodes", "1 2 3 4 5 6"), ("shards", "null")])
  func columns(table: String, expected: String) throws {
    let number = try number(table)
    let columns = """
      SELECT DISTINCT  (CASE WHEN (array_length(gpt.attrs, 1) = c.relnatts)   THEN NULL ELSE \
      gpt.attrs END)  FROM pg_publication p,  LATERAL pg_get_publication_tables(p.pubname) gpt,  \
      pg_class c WHERE gpt.relid = \(number) AND c.oid = gpt.relid   AND p.pubname IN ( 'catalog' )
      """
    #expect(try reader.rows(columns) == [expected])
    let condition = """
      SELECT DISTINCT pg_get_expr(gpt.qual, gpt.relid)  FROM pg_publication p,  LATERAL \
      pg_get_publication_tables(p.pubname) gpt WHERE gpt.relid = \(number)   AND p.pubname IN ( \
      'catalog' )
      """
    #expect(try reader.rows(condition) == ["null"])
  }

  @Test("Its columns, their types and its key")
  func key() throws {
    let number = try number("changes")
    let query = """
      SELECT a.attnum,       a.attname,       a.atttypid,       a.attnum = ANY(i.indkey)  FROM \
      pg_catalog.pg_attribute a  LEFT JOIN pg_catalog.pg_index i       ON (i.indexrelid = \
      pg_get_replica_identity_index(\(number))) WHERE a.attnum > 0::pg_catalog.int2   AND NOT \
      a.attisdropped AND a.attgenerated = ''   AND a.attrelid = \(number) ORDER BY a.attnum
      """
    #expect(
      try reader.rows(query) == [
        "1|log_index|20|t", "2|number|23|t", "3|proposed_at|1184|f", "4|command|25|f",
      ])
  }
}
