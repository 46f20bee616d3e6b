import ClusterRig
import Foundation

/// One side of the comparison: a program that takes the same arguments as `tools/lib/peers/main.c`.
struct Peer {
  /// The time and memory of opening a full database.
  struct Opening {
    var firstRead: Double
    var allRead: Double
    var residentKibibytes: Double
  }

  let name: String
  private let program: String
  private let arguments: [String]

  /// This project, and the storage engines, whose program is at `path`.
  static func all(othersAt path: String) -> [Peer] {
    let own = OwnProgram.path
    return [
      Peer(name: "aion-cluster, threads", program: own, arguments: ["peer", "threads"]),
      Peer(name: "aion-cluster, tasks", program: own, arguments: ["peer", "tasks"]),
      Peer(name: "aion-cluster, executor", program: own, arguments: ["peer", "executor"]),
      Peer(name: "SQLite", program: path, arguments: ["sqlite"]),
      Peer(name: "LMDB", program: path, arguments: ["lmdb"]),
      Peer(name: "RocksDB", program: path, arguments: ["rocksdb"]),
    ]
  }

  /// Measures durable writes per second.
  func write(
    _ records: String, by writers: Int, for milliseconds: Int, in folder: String
  ) throws -> Double {
    let figures = try run("write", records, folder, "\(writers)", "\(milliseconds)")
    guard figures.count == 1 else { throw BenchmarkFailure("\(name) said \(figures)") }
    return figures[0]
  }

  func fill(_ folder: String, with records: String) throws { _ = try run("fill", records, folder) }

  func open(_ folder: String, with records: String) throws -> Opening {
    let figures = try run("open", records, folder)
    guard figures.count == 3 else { throw BenchmarkFailure("\(name) said \(figures)") }
    return Opening(firstRead: figures[0], allRead: figures[1], residentKibibytes: figures[2])
  }

  /// Runs the program, and returns the numbers that it prints.
  private func run(_ words: String...) throws -> [Double] {
    let (process, pipe) = try ProgramStart.run(program, arguments + words) { $0.pipeOutput() }
    let said = String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    process.waitUntilExit()
    guard process.terminationStatus == 0 else {
      throw BenchmarkFailure("\(name) ended with \(process.terminationStatus) (above)")
    }
    return said.split(whereSeparator: \.isWhitespace).compactMap { Double($0) }
  }
}
