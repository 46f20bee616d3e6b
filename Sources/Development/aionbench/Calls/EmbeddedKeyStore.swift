import AionCluster
import Foundation
import Synchronization

/// The embedded library, called as an application calls it.
final class EmbeddedKeyStore: PlaneKeyStore {
  let title = "embedded"
  let records = Keyspace<CallRecord>(CallRecord.prefix)
  private let path: String
  private let opened: Mutex<DurableControlPlane>

  var plane: DurableControlPlane { opened.withLock { $0 } }

  init(at path: String) async throws {
    let plane = try await DurableControlPlane.open(at: path)
    try await plane.setMetadataRoom(Limits.largestMetadataRoom)
    self.path = path
    opened = Mutex(plane)
  }

  func getTogether(_ names: [String]) async throws -> [CallRecord?] {
    try await plane.atomically { edit in
      var found: [CallRecord?] = []
      for name in names { found.append(try await edit.get(name, from: records)) }
      return found
    }
  }

  func compact() async throws { _ = try await plane.compact() }

  /// A new process is measured, because this one would reuse the memory that it has freed.
  func reopen() async throws -> OpeningCost {
    await plane.close()
    let report = try ChildProcess.output(of: OwnProgram.path, [OpeningRun.name, path])
    let plane = try await DurableControlPlane.open(at: path)
    opened.withLock { $0 = plane }
    return try JSONDecoder().decode(OpeningCost.self, from: Data(report.utf8))
  }

  func close() async { await plane.close() }
}
