import AionOutput
import Foundation

/// The instructions of one operation of a hot path, now and in the baseline.
struct InstructionCount: Encodable {
  let path: String
  let instructions: Int
  var baseline: Int?

  /// The change since the baseline: 0.02 for two per cent more.
  var change: Double? {
    baseline.map { Double(instructions - $0) / Double(max($0, 1)) }
  }
}

/// Saved counts: a JSON object with the instructions by hot path.
enum InstructionBaseline {
  /// - Returns: An empty baseline if there is no such file.
  static func read(_ file: String) throws -> [String: Int] {
    guard FileManager.default.fileExists(atPath: file) else { return [:] }
    let bytes = try Data(contentsOf: URL(fileURLWithPath: file))
    guard let counts = try? JSONDecoder().decode([String: Int].self, from: bytes) else {
      throw BenchmarkFailure("\(file) is no baseline; name another one with --baseline")
    }
    return counts
  }

  /// Writes the counts into the file. The counts of other paths stay.
  static func save(_ counts: [InstructionCount], to file: String) throws {
    var all = try read(file)
    for count in counts { all[count.path] = count.instructions }
    try FileManager.default.createDirectory(
      at: URL(fileURLWithPath: file).deletingLastPathComponent(),
      withIntermediateDirectories: true)
    try NamedFile.write(Array((all.jsonText(isIndented: true) + "\n").utf8), to: file)
  }
}
