import Foundation
import aiond

/// A file that is there while `body` runs.
func withFile<Answer>(
  _ contents: some Sequence<UInt8>, _ body: (String) throws -> Answer
) throws -> Answer {
  let url = FileManager.default.temporaryDirectory
    .appending(path: "aion-configuration-\(UUID().uuidString).json")
  try Data(contents).write(to: url)
  defer { try? FileManager.default.removeItem(at: url) }
  return try body(url.path)
}

/// The layer that a file of these contents makes.
func fileLayer(_ contents: String) throws -> ConfigurationLayer {
  try withFile(contents.utf8) { path in try .file(path) }
}

/// Why a file of these contents is not read; its path as `FILE`.
func fault(_ contents: String) throws -> String { try fault(contents.utf8) }

/// The same of bytes.
func fault(_ contents: some Sequence<UInt8>) throws -> String {
  try withFile(contents) { path in
    do throws(ConfigurationFileFault) {
      return "read: \(try ConfigurationLayer.file(path).name)"
    } catch {
      return "\(error)".replacing(path, with: "FILE")
    }
  }
}
