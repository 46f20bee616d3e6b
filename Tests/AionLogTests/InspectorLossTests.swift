import AionCatalog
import AionLog
import AionModel
import AionRaft
import Foundation
import TestSupport
import Testing

@Suite("The inspector on a closed directory")
struct InspectorLossTests {
  private let folder: TemporaryDirectory
  private var data: String { folder.path + "/data" }
  private var copy: String { folder.path + "/copy" }
  private let segment: URL
  /// The offsets of the batches with entries 1 to 4.
  private let starts: [Int]

  init() throws {
    folder = try TemporaryDirectory()
    let (log, _) = try folder.openLog()
    try log.save(GroupRecord(incarnation: 5, founders: [1]))
    for index in UInt64(1)...4 {
      let node = NodeDescriptor(id: try NodeID("n\(index)"), rpcEndpoint: "10.0.0.1:1")
      let bytes = CommandBatch(.upsertNode(node)).encoded()
      try log.write(
        [Entry(index: LogIndex(index), term: 1, payload: .command(bytes))],
        hardState: HardState(term: 1, commit: LogIndex(index - 1)))
    }
    log.close()
    segment = folder.file("log/" + (try #require(try folder.names(in: "log").last)))
    let batches = try Data(contentsOf: segment).ranges(of: Data("BTCH".utf8))
    // The kind of a record stands at its byte 12 (Docs/Reference/LogFormat.md).
    starts = batches.suffix(4).map { $0.lowerBound - 12 }
    try FileManager.default.copyItem(atPath: folder.path + "/data", toPath: folder.path + "/copy")
  }

  private func run(_ arguments: [String]) throws -> Program {
    try Program.run("aionlog", arguments)
  }

  private var readers: [[String]] {
    [
      ["dump", data], ["state", data], ["history", data, "node", "n1"], ["fingerprint", data],
      ["stat", data], ["diff", copy, data], ["diff", data, "--between", "1", "0s"],
      ["snapshot", "diff", copy, data],
    ]
  }

  @Test("Every reader prints the lost end and ends with 2", arguments: [0, 70])
  func cut(keptOfBatch: Int) throws {
    for command in readers { #expect(try run(command).errors == "", "\(command)") }
    try Data(contentsOf: segment).prefix(starts[2] + keptOfBatch).write(to: segment)
    for command in readers {
      let result = try run(command)
      #expect(result.exitCode == 2, "\(command)")
      #expect(result.errors.contains("lost: entries 3 to 4"), "\(command): \(result.errors)")
      #expect(!result.errors.contains("next start"), "\(command): \(result.errors)")
    }
    for command in [["dump", data, "--to", "2"], ["state", data, "--at", "2"]] {
      #expect(try run(command).exitCode == 0, "\(command)")
    }
  }

  @Test("No reader takes a log without segments for an empty one")
  func emptied() throws {
    try FileManager.default.removeItem(at: segment)
    for command in readers { #expect(try run(command).exitCode == 2, "\(command)") }
  }

  @Test("A name that aiond refuses, and a new directory inside a source, end with 64")
  func newDirectory() throws {
    let new = folder.path + "/new"
    for command in ["repair", "recover"] {
      for options in [["--into", new, "--name", ""], ["--into", data + "/new"]] {
        #expect(try run([command, data] + options).exitCode == 64, "\(command) \(options)")
      }
    }
    #expect(try run(["repair", data, "--with", copy, "--into", copy + "/new"]).exitCode == 64)
    for path in [new, data + "/new", copy + "/new"] {
      #expect(!FileManager.default.fileExists(atPath: path))
    }
  }

  @Test("A file that cannot be read is reported in JSON, too", arguments: ["verify", "info"])
  func unreadable(command: String) throws {
    let moved = URL(fileURLWithPath: folder.path + "/segment")
    try FileManager.default.moveItem(at: segment, to: moved)
    try FileManager.default.createSymbolicLink(at: segment, withDestinationURL: moved)
    let result = try run([command, data, "--json"])
    let object =
      try JSONSerialization.jsonObject(with: Data(result.outputBytes)) as? [String: String]
    #expect(result.exitCode == 2 && object?["verdict"] == "damaged")
    #expect(object?["error"]?.contains("symbolic link") == true)
  }

  @Test("One entry in common is in the singular")
  func singular() throws {
    try Data(contentsOf: segment).prefix(starts[1]).write(to: segment)
    #expect(
      try run(["diff", data, copy]).output.hasPrefix("committed entry 1 is the same in both"))
  }
}
