// aion.v1.DiskSpace and SpaceReport (Docs/schema/aion/v1/leadership.proto), and
// aion.v1.ShardHealth.Space (Docs/schema/aion/v1/operation.proto)

import AionCatalog
import AionModel
import AionWire

extension MessageFields {
  func byteCount(_ field: UInt32) throws(WireError) -> ByteCount {
    ByteCount(Int(clamping: try number(field)))
  }
}

extension DiskSpace {
  func encode(into writer: inout WireWriter) {
    writer.varint(1, UInt64(capacity.bytes))
    writer.varint(2, UInt64(free.bytes))
  }

  init(_ fields: MessageFields) throws(WireError) {
    self.init(capacity: try fields.byteCount(1), free: try fields.byteCount(2))
  }
}

extension SpaceHealth {
  func encode(into writer: inout WireWriter) {
    disks.encode(into: &writer)
    writer.varint(3, UInt64(fullNodes))
    writer.string(4, largestNode)
    writer.varint(5, UInt64(shardsWithoutRoom))
    writer.varint(6, UInt64(shardsWithoutNode))
  }

  init(_ fields: MessageFields) throws(WireError) {
    self.init(disks: try DiskSpace(fields))
    fullNodes = Int(try fields.number32(3))
    largestNode = try fields.text(4)
    shardsWithoutRoom = Int(try fields.number32(5))
    shardsWithoutNode = Int(try fields.number32(6))
  }
}

extension SpaceReport {
  func encode(into writer: inout WireWriter) {
    for (node, disk) in disks.sorted(by: { $0.key < $1.key }) {
      writer.message(1) { fields in
        disk.encode(into: &fields)
        fields.string(3, node.name)
        if let size = nodes[node] { fields.alwaysVarint(4, UInt64(clamping: size.bytes)) }
      }
    }
    for (table, size) in tables.sorted(by: { $0.key < $1.key }) {
      writer.message(2) { fields in
        table.encode(into: &fields)
        fields.varint(3, UInt64(clamping: size.bytes))
      }
    }
  }

  init(_ report: MessageFields) throws(WireError) {
    self.init()
    for each in try report.messages(1).map({ MessageFields($0) }) {
      let node = try each.node(3)
      disks[node] = try DiskSpace(each)
      if try each.has(4) { nodes[node] = try each.byteCount(4) }
    }
    for each in try report.messages(2).map({ MessageFields($0) }) {
      tables[try TableKey(each)] = try each.byteCount(3)
    }
  }
}
