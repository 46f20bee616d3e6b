package import AionModel
package import AionText

extension LogStatistics {
  package var lines: [String] {
    guard let firstIndex, entries > 0 else { return ["no entries"] }
    var lines = [
      "entries  \(grouped(entries)), \((firstIndex...max(firstIndex, lastIndex)).words), in "
        + "\(counted(batches, "batch", "batches")) and \(counted(segments, "segment", "segments"))",
      "size     \(diskBytes) packed, \(rawBytes) unpacked (\(ratio(rawBytes, diskBytes)) to 1), "
        + "\(ByteCount(rawBytes.bytes / entries)) an entry",
    ]
    if let firstTime, let lastTime { lines.append("time     \(firstTime) to \(lastTime)") }
    if damages > 0 {
      let places = counted(damages, "place that does", "places that do")
      lines.append("damage   \(places) not hold, and what is lost there is not counted")
    }
    if leftovers > 0 {
      let places = counted(leftovers, "place", "places")
      lines.append("missing  entries at \(places), which a snapshot has")
    }
    return lines + [""] + kindLines + [""] + timeLines
  }

  private var ordered: [(name: String, count: Count)] {
    kinds.map { ($0.key, $0.value) }
      .sorted { ($1.count.count, $0.name) < ($0.count.count, $1.name) }
  }

  private var kindLines: [String] {
    let width = ordered.map(\.name.count).max() ?? 0
    return ordered.map { name, count in
      padded(name, to: width) + padded(left: grouped(count.count), to: 14)
        + padded(left: "\(count.bytes)", to: 12)
    }
  }

  private var timeLines: [String] {
    let rows = times.rows(atMost: 24)
    guard let most = rows.map(\.count).max(), most > 0 else { return [] }
    return rows.map { start, count in
      // At least one character, so that the bar is visible.
      let length = count == 0 ? 0 : max(1, count * 40 / most)
      let bar = String(repeating: "█", count: length)
      return "\(start.description.prefix(19))  \(padded(bar, to: 40))  \(grouped(count))"
    }
  }

  package var fields: JSONValue {
    var object = JSONValue.object([
      .init("entries", .number(Int64(entries))), .init("batches", .number(Int64(batches))),
      .init("segments", .number(Int64(segments))),
      .init("rawBytes", .number(Int64(rawBytes.bytes))),
      .init("diskBytes", .number(Int64(diskBytes.bytes))),
    ])
    if damages > 0 { object.add("damages", .number(Int64(damages))) }
    object.add("firstIndex", firstIndex.map { .unsigned($0.rawValue) })
    object.add("lastIndex", .unsigned(lastIndex.rawValue))
    object.add("firstTime", firstTime.map { .text($0.description) })
    object.add("lastTime", lastTime.map { .text($0.description) })
    object.add(
      "kinds",
      .list(
        ordered.map { name, count in
          .object([
            .init("kind", .text(name)), .init("count", .number(Int64(count.count))),
            .init("bytes", .number(Int64(count.bytes.bytes))),
          ])
        }))
    object.add(
      "times",
      .list(
        times.rows(atMost: 24).map { start, count in
          .object([
            .init("from", .text(start.description)), .init("entries", .number(Int64(count))),
          ])
        }))
    return object
  }
}

private func padded(_ text: String, to width: Int) -> String {
  text + String(repeating: " ", count: max(0, width - text.count))
}

private func padded(left text: String, to width: Int) -> String {
  String(repeating: " ", count: max(0, width - text.count)) + text
}

/// How many times smaller the bytes are on disk: `3.1`.
package func ratio(_ unpacked: ByteCount, _ packed: ByteCount) -> String {
  guard packed > .zero else { return "-" }
  let tenths = (unpacked.bytes * 10 + packed.bytes / 2) / packed.bytes
  return "\(tenths / 10).\(tenths % 10)"
}
