import Foundation

/// The figures of all sides, for people and programs.
struct PeersReport: Encodable {
  struct Side: Encodable {
    let name: String
    /// Durable writes per second, by number of writers.
    var writes: [Sample]
    var firstRead = Sample(name: "seconds until a shard is read")
    var allRead = Sample(name: "seconds until all are read")
    var resident = Sample(name: "resident KiB then")

    init(_ name: String, writers: [Int]) {
      self.name = name
      writes = writers.map { Sample(name: "\($0)") }
    }

    mutating func add(_ opening: Peer.Opening) {
      firstRead.add(opening.firstRead)
      allRead.add(opening.allRead)
      resident.add(opening.residentKibibytes)
    }
  }

  let shards: Int
  var plain: Sample
  var sides: [Side]

  var text: String { shards > 0 ? writing.text + "\n\n" + opening.text : writing.text }

  private var writing: Table {
    let writers = sides.first?.writes.map(\.name) ?? []
    var table = Table(header: ["durable writes/s by writers"] + writers + ["× plain loop"])
    table.add([plain.name, grouped(plain.median)] + writers.dropFirst().map { _ in "" } + ["1.00"])
    for side in sides {
      let ratios = side.writes.map { String(format: "%.2f", $0.median / plain.median) }
      table.add(
        [side.name] + side.writes.map { grouped($0.median) + ($0.isNoisy ? " (noisy)" : "") }
          + [ratios.joined(separator: ", ")])
    }
    return table
  }

  private var opening: Table {
    var table = Table(header: [
      "opening \(grouped(Double(shards))) shards", "first read, s", "all read, s",
      "memory a shard, B",
    ])
    for side in sides where !side.allRead.rounds.isEmpty {
      table.add([
        side.name, String(format: "%.3f", side.firstRead.median),
        String(format: "%.3f", side.allRead.median),
        grouped(side.resident.median * 1_024 / Double(shards)),
      ])
    }
    return table
  }

  var plot: LogarithmicPlot {
    LogarithmicPlot(
      title: "Durable writes a second by number of writers",
      sides.map { side in
        LogarithmicPlot.Curve(
          name: side.name, points: side.writes.map { (Double($0.name) ?? 1, $0.median) })
      }, unit: "")
  }
}
