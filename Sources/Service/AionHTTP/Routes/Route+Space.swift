import AionModel
import AionRPC
import NIOHTTP1

extension Route {
  static let space = Route(
    .GET, "/space", "getSpace", "The disks of the nodes and the sizes of the tables, in bytes.",
    answer: .spaceReport
  ) { _ in
    { try await $0.askLeader(SpaceRequest()) }
  }
}

extension Form<DiskSpace> {
  static let diskSpace = object("DiskSpace") { fields in
    DiskSpace(
      capacity: ByteCount(Int(clamping: try fields.need("capacity", .long, "Used and free."))),
      free: ByteCount(Int(clamping: try fields.need("free", .long))))
  }
}

extension Form<(ShardKey, ByteCount)> {
  static let size = object("ShardSize") { fields in
    (try fields.need("shard", .shard), ByteCount(Int(clamping: try fields.need("bytes", .long))))
  }
}

extension Form<SpaceReport> {
  private static let node = Form<(id: NodeID, disk: DiskSpace, size: ByteCount?)>.shape("NodeSpace")
  {
    Property("node", .node) { $0.id }
    Property("capacity", .long) { UInt64($0.disk.capacity.bytes) }
    Property("free", .long) { UInt64($0.disk.free.bytes) }
    Property(maybe: "bytes", .long, "Of its replicas, as far as their sizes are known.") {
      $0.size.map { UInt64(clamping: $0.bytes) }
    }
  }

  private static let table = Form<(key: TableKey, value: ByteCount)>.shape("TableSize") {
    Property("table", .table) { $0.key }
    Property("bytes", .long, "Of one copy of each shard.") { UInt64(clamping: $0.value.bytes) }
  }

  fileprivate static let spaceReport = shape("Space") {
    Property("nodes", .list(of: node), "Those that report their disks.") { report in
      report.disks.sorted { $0.key < $1.key }.map { ($0.key, $0.value, report.nodes[$0.key]) }
    }
    Property("tables", .list(of: table), "Those of which all shards have sizes.") {
      $0.tables.sorted { $0.key < $1.key }
    }
  }
}
