import Foundation
import TestSupport

/// Inputs of a reader in `fixtures/fuzz`: the shortest that was found for each outcome.
struct FuzzCorpus {
  private(set) var inputs: [String: [UInt8]] = [:]
  private let file: URL

  static let isWriting = ProcessInfo.processInfo.environment["AION_REWRITE"] != nil

  init(of reader: FuzzedReader) throws {
    file = Checkout.file("fixtures/fuzz/\(reader.rawValue).txt")
    for line in try String(contentsOf: file, encoding: .utf8).split(separator: "\n") {
      let parts = line.split(separator: "\t", omittingEmptySubsequences: false)
      guard parts.count == 2, let bytes = Data(base64Encoded: String(parts[1])) else {
        throw FuzzedReader.Failure(reason: "\(file.path) has a line that is no input: \(line)")
      }
      inputs[String(parts[0])] = [UInt8](bytes)
    }
  }

  /// In the order of the file.
  var ordered: [[UInt8]] { inputs.sorted { $0.key < $1.key }.map(\.value) }

  mutating func add(_ bytes: [UInt8], _ outcome: String) {
    if let known = inputs[outcome], known.count <= bytes.count { return }
    inputs[outcome] = bytes
  }

  func save() throws {
    let lines = inputs.sorted { $0.key < $1.key }
      .map { "\($0.key)\t\(Data($0.value).base64EncodedString())\n" }
    try lines.joined().write(to: file, atomically: true, encoding: .utf8)
  }
}
