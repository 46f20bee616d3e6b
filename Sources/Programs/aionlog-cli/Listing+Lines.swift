import AionInspection
import AionModel
import AionOutput
import AionText

extension Listing {
  var lines: [String] {
    [
      "cluster \(cluster), replica \(replica), node \(escaped(node))", "",
      segmentTable.text(within: StandardOutput.width), "",
      snapshots.isEmpty ? "no snapshots" : snapshotTable.text(within: StandardOutput.width),
    ]
  }

  private var segmentTable: TextTable {
    var table = TextTable([
      ("SEGMENT", .left), ("FIRST", .right), ("LAST", .right), ("ENTRIES", .right),
      ("BATCHES", .right), ("RAW", .right), ("DISK", .right), ("RATIO", .right),
      ("FILE", .right), ("STATE", .left),
    ])
    for segment in segments {
      let (raw, disk) = (ByteCount(segment.rawBytes), ByteCount(segment.diskBytes))
      table.add([
        segment.name, segment.entries > 0 ? grouped(segment.firstIndex) : "-",
        segment.entries > 0 ? grouped(segment.lastIndex) : "-", grouped(segment.entries),
        grouped(segment.batches), "\(raw)", "\(disk)", ratio(raw, disk),
        "\(ByteCount(segment.fileBytes))", segment.state.rawValue,
      ])
    }
    return table
  }

  private var snapshotTable: TextTable {
    var table = TextTable([
      ("SNAPSHOT", .left), ("INDEX", .right), ("TERM", .right), ("VERSION", .right),
      ("RAW", .right), ("DISK", .right), ("RATIO", .right), ("FILE", .right),
      ("STATE", .left), ("DIGEST", .left), ("RECORDS", .left),
    ])
    for snapshot in snapshots {
      let (raw, disk) = (ByteCount(snapshot.rawBytes), ByteCount(snapshot.diskBytes))
      let records = snapshot.records.sorted { $0.key < $1.key }
        .map { counted($0.value, escaped($0.key.singularRecord), escaped($0.key)) }
      table.add([
        snapshot.name, grouped(snapshot.index), grouped(snapshot.term),
        grouped(snapshot.catalogVersion), "\(raw)", "\(disk)", ratio(raw, disk),
        "\(ByteCount(snapshot.fileBytes))", snapshot.state,
        String((snapshot.digest ?? "").prefix(12)),
        records.joined(separator: ", "),
      ])
    }
    return table
  }
}
