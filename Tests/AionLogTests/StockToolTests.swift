import AionLog
import AionModel
import AionRaft
import Foundation
import TestSupport
import Testing

/// The files under the tools that everybody has: `lz4` and `protoc`.
@Suite("Stock tools read the files", .needs("lz4", "protoc", "perl"))
struct StockToolTests {
  private let folder: TemporaryDirectory
  private static let state = HardState(term: 3, vote: 2, commit: 1)

  init() throws {
    folder = try TemporaryDirectory()
    let (log, _) = try folder.openLog()
    try log.write([Entry(index: 1, term: 3)], hardState: Self.state)
    for index in UInt64(2)...200 {
      try log.write([LogWorld.entry(index, term: 3, size: index % 7 == 0 ? 700 : 30)])
    }
    let writer = try log.snapshots.write(
      SnapshotDescription(
        metadata: SnapshotMetadata(
          position: LogPosition(term: 3, index: 150), membership: Membership(voters: [1])),
        catalogVersion: 150))
    try writer.append(records: LogWorld.payload(60_000), count: 1)
    try writer.append(records: LogWorld.payload(65_000), count: 1)
    _ = try writer.finish(digest: SnapshotDigest(rawValue: 5))
  }

  private var closedSegments: [String] {
    get throws { try folder.names(in: "log").dropLast().map { folder.file("log/" + $0).path } }
  }

  @Test("lz4 -t accepts every closed segment, every snapshot and the identity")
  func accepted() throws {
    let closed = try closedSegments
    #expect(closed.count > 2)
    let snapshot = folder.file("snapshots/00000000000000000150.snap").path
    for path in closed + [snapshot, folder.file("identity").path] {
      let result = try Program.run("lz4", ["-t", path])
      #expect(result.exitCode == 0, "\(path): \(result.errors)")
    }
  }

  @Test("lz4 -dc and protoc --decode print what was written")
  func decoded() throws {
    var text = ""
    for path in try closedSegments {
      let unpacked = try Program.run("lz4", ["-dc", path])
      #expect(unpacked.exitCode == 0, "\(unpacked.errors)")
      let decoded = try Program.run(
        "protoc",
        ["--decode", "aion.v1.LogFile", "-I", Self.schema, "aion/v1/log.proto"],
        input: unpacked.outputBytes)
      #expect(decoded.exitCode == 0, "\(decoded.errors)")
      text += decoded.output
    }
    let indexes = text.split(separator: "\n").compactMap { line in
      line.hasPrefix("  index: ") ? UInt64(line.dropFirst(9)) : nil
    }
    #expect(indexes == Array(1...UInt64(indexes.count)))
    #expect(indexes.count > 100)
    #expect(text.contains("hard_state {\n  term: 3\n  vote: 2\n  commit: 1\n}"))
    #expect(!text.contains("\n1:"), "a field that the schema does not know")
  }

  @Test("The commands in the manual print all of a closed segment, and of the one being written")
  func manual() throws {
    let page = try Checkout.text(of: "Docs/Reference/LogFormat.md")
    let commands = page.matches(of: /\n    ((?:lz4|perl) (?:.*\|\n)?.*)/).map { String($0.1) }
    try #require(commands.count == 2)
    let names = try folder.names(in: "log")
    let afterFirst = try #require(UInt64(names[1].prefix(20)))
    for (command, name, last) in [
      (commands[0], names[0], afterFirst - 1), (commands[1], names[names.count - 1], 200),
    ] {
      let line = command.replacing("DIR/log/SEGMENT", with: "'\(folder.file("log/" + name).path)'")
      let result = try Program.run(
        "bash", ["-c", "set -o pipefail; cd '\(Checkout.root.path)'; \(line)"])
      #expect(result.exitCode == 0, "\(line): \(result.errors)")
      #expect(result.output.contains("\n  index: \(last)\n"), "\(line)")
    }
    let open = try Data(contentsOf: folder.file("log/" + names[names.count - 1]))
    #expect(open.suffix(64).allSatisfy { $0 == 0 }, "nothing is written ahead in this test")
  }

  @Test("The schema compiles as a whole")
  func wholeSchema() throws {
    let files = try FileManager.default.contentsOfDirectory(atPath: Self.schema + "/aion/v1")
    #expect(files.count > 10)
    let result = try Program.run(
      "protoc",
      ["-I", Self.schema, "--descriptor_set_out=/dev/null"]
        + files.map { "aion/v1/" + $0 })
    #expect(result.exitCode == 0, "\(result.errors)")
  }

  @Test("lz4 -dc gives back the chunks of a snapshot")
  func snapshot() throws {
    let path = folder.file("snapshots/00000000000000000150.snap").path
    let unpacked = try Program.run("lz4", ["-dc", path])
    #expect(unpacked.outputBytes == LogWorld.payload(60_000) + LogWorld.payload(65_000))
  }

  private static let schema = Checkout.file("Docs/schema").path
}
