public import AionCluster
import Foundation

/// Loads a capture into a control plane: databases, roles, and tables under their names.
///
/// It can run again on the same control plane. Objects that equal the captured ones do not change,
/// and get no new version.
public struct PostgresImporter: Sendable {
  public var capture: PostgresCapture
  /// The nodes on which the shards are placed.
  public var topology: ClusterTopology
  public var splitting: TableSplitting

  public init(
    capture: PostgresCapture, topology: ClusterTopology, splitting: TableSplitting = .init()
  ) {
    self.capture = capture
    self.topology = topology
    self.splitting = splitting
  }

  /// The numbers of objects in the import, with those that existed already.
  public struct Summary: Sendable, Encodable {
    public var nodes = 0
    public var databases = 0
    public var roles = 0
    public var tables = 0
    public var shards = 0
    public var replicas = 0
  }

  /// The part of an import that is done.
  public enum Progress: Sendable {
    case roles(Int)
    case databases(Int)
    case shards(done: Int, of: Int)
  }

  /// Imports the capture.
  ///
  /// - Throws: The first refusal, a `ClusterError`. Objects that were imported before it stay.
  public func run(
    on plane: DurableControlPlane, progress: (Progress) -> Void = { _ in }
  ) async throws -> Summary {
    var summary = Summary()
    try await importTopology(into: plane)
    summary.nodes = topology.nodes.count
    try await importRoles(into: plane)
    summary.roles = capture.roles.count
    progress(.roles(summary.roles))
    let ids = try await importDatabases(into: plane)
    summary.databases = ids.count
    progress(.databases(summary.databases))
    let tables = requests(in: ids)
    let total = tables.reduce(0) { $0 + ($1.shardCount ?? 0) }
    for start in stride(from: 0, to: tables.count, by: Self.tablesPerBatch) {
      let batch = tables[start..<min(start + Self.tablesPerBatch, tables.count)]
      try await plane.propose(
        plane.placingNewTables(of: CommandBatch(batch.map { .createTable($0) })))
      let state = plane.snapshot()
      for request in batch {
        let table = state.table(named: request.name, in: request.database, schema: request.schema)
        // Names that differ only in the case of their letters are one name here.
        guard let key = table?.key, key.relation == request.id else {
          throw Refusals.tableExists("\(request.schema).\(request.name)")
        }
        let shards = state.shards(of: key)
        summary.tables += 1
        summary.shards += shards.count
        summary.replicas += shards.reduce(0) { $0 + $1.placements.count }
      }
      progress(.shards(done: summary.shards, of: total))
    }
    return summary
  }

  private static var tablesPerBatch: Int { 32 }

  private func importTopology(into plane: DurableControlPlane) async throws {
    let rules = topology.policy
    let policy = PlacementPolicy(
      name: "default", voters: rules.replicationFactor,
      requiredAttributes: rules.requiredAttributes, spreadAttributes: rules.spreadAttributes,
      leasePreferences: rules.leasePreferences)
    let nodes = topology.nodes.flatMap { node -> [Command] in
      [.upsertNode(node), .setNodeAttributes(node.id, to: rules.nodeAttributes[node.id] ?? [])]
    }
    try await plane.propose(
      CommandBatch(nodes + [.setPolicy(policy), .attachPolicy(policy.name, to: .cluster)]))
  }

  private func importRoles(into plane: DurableControlPlane) async throws {
    try await plane.propose(CommandBatch(capture.roles.map { .upsertRole($0.descriptor) }))
  }

  /// - Returns: The ID of each database in the control plane, by its `oid` in PostgreSQL.
  private func importDatabases(
    into plane: DurableControlPlane
  ) async throws -> [UInt32: DatabaseID] {
    var ids: [UInt32: DatabaseID] = [:]
    // PostgreSQL sets -2 while it drops a database, and keeps it if that was interrupted.
    for database in capture.databases where database.datconnlimit != -2 {
      if let existing = plane.snapshot().database(named: database.datname) {
        ids[database.oid] = existing.id
      } else {
        ids[database.oid] = try await plane.createDatabase(database.request).id
      }
    }
    return ids
  }

  private func requests(in ids: [UInt32: DatabaseID]) -> [CreateTableRequest] {
    capture.databases.flatMap { database -> [CreateTableRequest] in
      guard let id = ids[database.oid] else { return [] }
      return (capture.tables[database.oid] ?? []).filter(\.hasStorage).map { table in
        CreateTableRequest(
          name: table.relname, database: id, schema: table.nspname, id: RelationID(table.oid),
          shardCount: splitting.shardCount(ofBytes: table.bytes), ifNotExists: true)
      }
    }
  }
}

/// Decides how many shards a table gets, by its size.
public struct TableSplitting: Sendable {
  public var minimum = 8
  public var maximum = 64
  /// For each such number of bytes, indexes included, a table gets one more shard.
  public var bytesPerShard = 1 << 20

  public init() {}

  func shardCount(ofBytes bytes: Int) -> Int {
    min(maximum, minimum + bytes / bytesPerShard)
  }
}

extension PostgresDatabase {
  fileprivate var request: CreateDatabaseRequest {
    CreateDatabaseRequest(
      name: datname, owner: owner, encoding: encoding, collate: datcollate, ctype: datctype,
      tablespace: TablespaceID(dattablespace), connectionLimit: UInt32(exactly: datconnlimit),
      isTemplate: datistemplate, allowsConnections: datallowconn)
  }
}

extension PostgresRole {
  fileprivate var descriptor: ClusterRoleDescriptor {
    ClusterRoleDescriptor(
      name: rolname, canLogin: rolcanlogin, isSuperuser: rolsuper,
      canCreateDatabase: rolcreatedb, canCreateRole: rolcreaterole,
      inheritsPrivileges: rolinherit, connectionLimit: UInt32(exactly: rolconnlimit),
      validUntil: rolvaliduntil.flatMap(WallTime.init(limit:)),
      passwordHash: rolpassword.map(PasswordHash.init))
  }
}

extension WallTime {
  /// nil for `infinity`, which is no limit. `-infinity` is long ago: 1970. Times after 2262 cannot
  /// be represented, and become the latest that can.
  fileprivate init?(limit text: String) {
    guard text != "-infinity" else {
      self = .epoch
      return
    }
    guard let date = try? Date(text, strategy: .iso8601) else { return nil }
    let seconds = max(0, Int64(date.timeIntervalSince1970))
    let (nanoseconds, isBeyond) = seconds.multipliedReportingOverflow(by: 1_000_000_000)
    self.init(nanosecondsSince1970: isBeyond ? .max : nanoseconds)
  }
}
