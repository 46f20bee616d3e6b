import AionCatalog
import AionModel
import AionOutput
import AionRPC
import ArgumentParser

/// Many writes of keys, in as few batches as they need. Each write expects the index that was seen,
/// so it never replaces a value unnoticed.
struct KeyWrites {
  struct Write {
    let key: [UInt8]
    /// Nil deletes the key.
    let line: MetadataLine?
    /// Nil if the key does not exist.
    let over: MetadataEntry?

    /// By how much it makes the metadata longer.
    fileprivate var growth: Int {
      (line?.length ?? 0) - (over.map { MetadataRecord($0).length } ?? 0)
    }

    fileprivate var length: Int { line?.length ?? key.count + MetadataRecord.overhead }

    fileprivate func command(in database: DatabaseID) -> Command {
      let index = over?.index ?? .zero
      guard let line else { return .deleteMetadata(key, in: database, expecting: index) }
      return .put(key, value: line.value, in: database, expecting: index, line.expiry)
    }
  }

  /// Of keys and values, with 128 bytes for each entry.
  private static let batchLength = 4 << 20

  private var batches: [[Command]] = []
  private let growth: Int
  private let count: Int

  var batchCount: Int { batches.count }

  init(_ writes: [Write], in database: DatabaseID) {
    growth = writes.reduce(0) { $0 + $1.growth }
    count = writes.count
    var room = 0
    // Values that shrink go first, so that no step needs more room than the result.
    for write in writes.filter({ $0.growth < 0 }) + writes.filter({ $0.growth >= 0 }) {
      if room < write.length {
        batches.append([])
        room = Self.batchLength
      }
      room -= write.length
      batches[batches.count - 1].append(write.command(in: database))
    }
  }

  /// - Throws: The refusal, if nothing was written; else the exit code for a change done in part.
  func propose(to plane: any Plane) async throws {
    // A single batch is refused as a whole.
    if batches.count > 1 { try await requireRoom(on: plane) }
    var written = 0
    for batch in batches {
      do { _ = try await plane.propose(CommandBatch(batch)) } catch {
        guard written > 0 else { throw error }
        throw ExitCode.doneInPart(
          "after \(written) of \(count) keys: \(error.forOperator); run it again")
      }
      written += batch.count
      if written < count { StandardError.print("aionctl: \(written) of \(count) keys") }
    }
  }

  private func requireRoom(on plane: any Plane) async throws {
    let usage: MetadataUsageQuery.Answer
    do {
      usage = try await plane.ask(MetadataUsageQuery(prefix: .init(database: .cluster, bytes: [])))
    } catch  where error.isForbidden {
      // The role keys may not know how much others take. It learns of a full store by a write.
      return
    }
    try require(usage.length.bytes + growth, atMost: usage.room.bytes, "bytes of all metadata")
  }
}
