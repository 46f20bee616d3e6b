import AionCatalog
import AionCluster
import AionInspection
import AionLog
import AionModel
import AionRaft
import Foundation
import Testing

/// A data directory to be damaged: a frozen one that a server has run in since, up to entry 80, and
/// has closed.
final class DamagedDirectory {
  private let folder: String
  private let frozen: URL
  /// What is looked at.
  private var name = "data"

  init(_ member: FrozenMember) throws {
    frozen = try member.directory()
    folder =
      FileManager.default.temporaryDirectory
      .appendingPathComponent("aion-damage-\(UUID().uuidString)").path
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    try FileManager.default.copyItem(atPath: frozen.path, toPath: file("").path)
    try run(writing: 20, isClosed: true)
  }

  deinit { try? FileManager.default.removeItem(atPath: folder) }

  /// What a server does with the files between its start and its end, or a crash.
  func run(writing count: Int, isClosed: Bool) throws {
    let files = try PosixLogDirectory(path: file("").path, creating: false)
    let identity = try #require(try LogIdentity.read(from: files))
    let limits = LogLimits(preallocation: .zero, growth: .zero)
    let (log, _) = try Log.open(files, as: identity, limits: limits)
    try log.noticeCopy(as: 99, isMove: false)
    for _ in 0..<count {
      let last = log.last.index
      let node = try NodeID("node-\(last.next)")
      let entry = Entry(
        index: last.next, term: 1, proposedAt: Workshop.time(Int64(last.next.rawValue)),
        payload: .command(CommandBatch(Workshop.node(node)).encoded()))
      try log.append(hardState: HardState(term: 1, commit: last), entries: [entry])
      try log.sync()
    }
    if isClosed { log.close() }
  }
}

// MARK: - Damages

extension DamagedDirectory {
  func file(_ path: String) -> URL { URL(fileURLWithPath: folder + "/" + name + "/" + path) }

  /// The oldest first.
  func files(in folder: String) throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: file(folder).path)
      .filter { $0.hasSuffix(".log") || $0.hasSuffix(".snap") }.sorted().map { folder + "/" + $0 }
  }

  func newest(in folder: String) throws -> String { try #require(try files(in: folder).last) }

  /// Goes on with a copy, which lacks nothing yet.
  func copy() throws {
    let original = file("").path
    name = "copy"
    try FileManager.default.copyItem(atPath: original, toPath: file("").path)
  }

  func remove(_ paths: String...) throws {
    for path in paths { try FileManager.default.removeItem(at: file(path)) }
  }

  func rename(_ path: String, to other: String) throws {
    try FileManager.default.moveItem(at: file(path), to: file(other))
  }

  /// Puts a file in the place of another: of this directory, or one that lies elsewhere.
  func replace(_ path: String, with other: URL) throws {
    try? FileManager.default.removeItem(at: file(path))
    try FileManager.default.copyItem(at: other, to: file(path))
  }

  /// As it was before the server ran.
  func restore(_ path: String) throws {
    try replace(path, with: frozen.appendingPathComponent(path))
  }

  /// Turns a bit over; `place` is a part of the file's length.
  func flip(_ path: String, at place: Double) throws {
    var bytes = try Data(contentsOf: file(path))
    bytes[Int(Double(bytes.count) * place)] ^= 4
    try bytes.write(to: file(path))
  }

  /// Ends a file so many bytes before the last that is not zero.
  func cut(_ path: String, by count: Int) throws {
    let bytes = try Data(contentsOf: file(path))
    let end = try #require(bytes.lastIndex { $0 != 0 }) + 1
    try bytes.prefix(end - count).write(to: file(path))
  }

  /// Has the last sector with anything in it read as zeros, as one that was never written.
  func loseLastSector(of path: String) throws {
    let bytes = try Data(contentsOf: file(path))
    let start = try #require(bytes.lastIndex { $0 != 0 }) / 512 * 512
    try (bytes.prefix(start) + Data(count: bytes.count - start)).write(to: file(path))
  }
}

// MARK: - What is said of it

extension DamagedDirectory {
  /// What `aionlog` prints, with its exit code if that is not 0. Names that belong to this run are
  /// left out.
  func told(by command: String, of path: String = "") -> [String] {
    let place = path.isEmpty ? name : name + "/" + path
    let lines: [String]
    do {
      let data = try DataDirectory(path: folder + "/" + place)
      if command == "info" {
        var overview = try Overview(of: data)
        // A process that another test is just starting has its lock for a moment.
        overview.inUseBy = nil
        lines = overview.lines + overview.verdict.exitCode
      } else {
        let report = VerifyReport(try Examination(of: data), of: data)
        lines = report.lines + report.verdict.exitCode
      }
    } catch let refusal as NotADataDirectory {
      lines = ["Error: \(refusal)", "[64]"]
    } catch {
      lines = ["aionlog: \(error)", "[2]"]
    }
    return ["$ aionlog \(command) \(place)"]
      + lines.map { $0.replacingOccurrences(of: folder + "/", with: "") }
  }
}

extension Verdict {
  fileprivate var exitCode: [String] {
    switch self {
    case .clean: []
    case .torn: ["[1]"]
    case .incomplete, .damaged: ["[2]"]
    }
  }
}
