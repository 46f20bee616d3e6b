package import AionModel
import AionPlane

/// An import or an undo has stopped after some of its batches. A second run does the rest.
package struct PartialWrite: Error {
  package let written: Int
  package let total: Int
  package let cause: ClusterError
}

/// Gets the number of keys that are written, and of all keys, between two batches.
package typealias WriteProgress = (_ written: Int, _ total: Int) -> Void

/// A write that expects the index that was seen, so it never replaces a value unnoticed.
struct CheckedWrite {
  let key: [UInt8]
  /// Nil deletes the key.
  let line: MetadataLine?
  /// Nil if the key does not exist.
  let over: MetadataEntry?

  var size: WriteSize {
    WriteSize(
      length: line?.length ?? key.count + MetadataRecord.overhead,
      growth: (line?.length ?? 0) - (over.map { MetadataRecord($0).length } ?? 0))
  }

  func command(in database: DatabaseID) -> Command {
    let index = over?.index ?? .zero
    guard let line else { return .deleteMetadata(key, in: database, expecting: index) }
    return .put(key, value: line.value, in: database, expecting: index, line.expiry)
  }
}

struct WriteSize {
  static let batchLength = 4 << 20
  /// So a batch has at most 8,192 keys, and eight indexes of them stay within their limit.
  private static let shortestLength = 512

  /// Of keys and values, with 128 bytes for each entry.
  var length = 0
  /// By how much the writes make the metadata longer.
  var growth = 0

  mutating func add(_ other: WriteSize) {
    length += other.length
    growth += other.growth
  }

  /// The numbers of these writes, in as few batches as they need.
  static func batches(of sizes: some Sequence<WriteSize>) -> [[Int]] {
    let all = Array(sizes.enumerated())
    var (batches, room) = ([[Int]](), 0)
    // Values that shrink go first, so that no step needs more room than the result.
    for shrinks in [true, false] {
      for (number, size) in all where (size.growth < 0) == shrinks {
        let length = max(size.length, shortestLength)
        if room < length {
          batches.append([])
          room = batchLength
        }
        room -= length
        batches[batches.count - 1].append(number)
      }
    }
    return batches
  }
}

extension CommandProposer {
  /// Writes one batch after the other, and none after one that was refused.
  ///
  /// - Parameters:
  ///   - counts: The number of keys in each batch.
  ///   - commands: The commands of the batch at a place. They are made shortly before it is sent,
  ///     because all of them together would take several times the memory of their keys.
  /// - Throws: The store's error if nothing was written, else `PartialWrite`.
  nonisolated(nonsending) func writeBatches(
    ofCounts counts: [Int], growth: Int, progress: WriteProgress,
    commands: @escaping @Sendable (Int) -> [Command],
    send: nonisolated(nonsending) (Int, [Command]) async throws -> Void
  ) async throws {
    guard !counts.isEmpty else { return }
    // A single batch is refused as a whole.
    if counts.count > 1 { try await requireRoom(for: growth) }
    let total = counts.reduce(0, +)
    var written = 0
    var batch = commands(0)
    for place in counts.indices {
      let isLast = place + 1 == counts.count
      async let next = isLast ? [] : commands(place + 1)
      do { try await send(place, batch) } catch var error as ClusterError {
        if counts.count > 1, Refusals.duplicate ~= error {
          error = .other(
            sqlState: error.sqlState,
            message: error.message + "; the keys are written in several batches, which may have "
              + "split a swap of values, so drop the index meanwhile")
        }
        guard place > 0 else { throw error }
        throw PartialWrite(written: written, total: total, cause: error)
      }
      written += counts[place]
      if !isLast { progress(written, total) }
      batch = await next
    }
  }

  func requireRoom(for growth: Int) async throws {
    let usage: MetadataUsageQuery.Answer
    do {
      usage = try await ask(MetadataUsageQuery(prefix: .init(database: .cluster, bytes: [])))
    } catch {
      // The role keys may not know how much others take. It learns of a full store by a write.
      guard error.isForbidden else { throw error }
      return
    }
    try require(usage.length.bytes + growth, atMost: usage.room.bytes, "bytes of all metadata")
  }
}
