import AionCluster
import Foundation
import Testing

extension DataFolder {
  func url(_ name: String) -> URL { URL(fileURLWithPath: path + "/" + name) }

  /// All files, by their paths in the data directory.
  func contents() throws -> [String: Data] {
    var contents: [String: Data] = [:]
    for name in try FileManager.default.subpathsOfDirectory(atPath: path) {
      contents[name] = try? Data(contentsOf: url(name))
    }
    return contents
  }

  func flip(_ name: String, at offset: Int) throws {
    var bytes = try Data(contentsOf: url(name))
    bytes[offset] ^= 0x10
    try bytes.write(to: url(name))
  }

  func copy(without names: [String] = []) throws -> DataFolder {
    let copy = try DataFolder()
    try FileManager.default.copyItem(atPath: path, toPath: copy.path)
    for name in names { try FileManager.default.removeItem(at: copy.url(name)) }
    return copy
  }

  /// Expects that the opening is refused, and changes no file but the lock.
  func expectRefusal(
    saying words: String, _ configuration: DurableConfiguration = DurableConfiguration()
  ) async throws {
    let before = try contents().filter { $0.key != "LOCK" }
    let fault = try await #require(throws: NodeFault.self) { try await open(configuration) }
    #expect(fault.description.contains(words), "\(fault)")
    #expect(try contents().filter { $0.key != "LOCK" } == before)
  }
}

/// Waits for something that another thread does. The time limit of the test ends it.
func waitUntil(_ condition: () async throws -> Bool) async throws {
  while try await !condition() {
    try Task.checkCancellation()
    await Task.yield()
  }
}
