package import AionModel
package import AionPlane
import AionText

/// The sequences, the indexes, and the keys under a prefix, as the JSON lines that
/// `KeyImport` takes.
///
/// The export finishes even if the keys are written all the time. For that it watches the prefix
/// while it reads the pages, and applies the changes to what it has read. It needs memory for one
/// page and for those changes. If the watch falls behind, the export starts again; after three such
/// failures `aionctl` prints nothing, and exits with 1. A client with the role `keys` exports the
/// sequences that it may write.
package struct KeyExport {
  /// The kinds of record about keys that no export has, each with its words for the help.
  package static let leftOut: KeyValuePairs<String, String> = [
    "cluster": "the quota", "hidden": "the keys of dropped databases",
    "keyClaim": "idempotency keys", "keyedWrite": "the outcomes that those keys remember",
  ]

  /// What this export leaves out besides, a sentence each.
  package private(set) var warnings: [String] = []
  private var sequences: [SequenceRecord] = []
  private var indexes: [IndexRecord] = []
  private let keys: SpooledKeys

  /// Reads all pages. Above 4 MiB they wait in a temporary file.
  package init(under prefix: MetadataKey, on plane: any CommandProposer) async throws(ClusterError)
  {
    var follower = MetadataFollower(of: MetadataQuery(prefix: prefix), on: plane)
    keys = try await follower.list(into: SpooledKeys.self)
    // They are read after the keys, so they are past every number that those use.
    sequences = try await plane.ask(SequenceQuery())
    do { indexes = try await plane.ask(IndexesQuery(under: [])) } catch {
      // The role keys may ask only under its own prefixes.
      guard error.isForbidden else { throw error }
      if prefix.database.isCluster {
        indexes = try await plane.ask(IndexesQuery(under: prefix.bytes))
      }
    }
    indexes = Self.indexes(among: indexes, of: MetadataRange(under: prefix))
    if let omission = try? await plane.ask(MetadataUsageQuery(prefix: prefix)).omission {
      warnings.append(omission)
    }
  }

  /// The built indexes over some key of a range.
  package static func indexes(among all: [IndexRecord], of range: MetadataRange) -> [IndexRecord] {
    all.filter { index in
      index.isBuilt && range.database.isCluster
        && !range.clamped(to: MetadataRange(under: index.definition.prefix)).isEmpty
    }
  }

  /// - Parameter output: Gets the bytes in chunks.
  package func write(to output: ([UInt8]) -> Void) throws {
    output(sequences.flatMap { "\($0.line)\n".utf8 })
    output(indexes.flatMap { "\($0.definition.line)\n".utf8 })
    var reader = SpooledKeys.Reader(of: keys)
    var lines: [UInt8] = []
    while let entry = try reader.next() {
      MetadataLine(key: entry.key, value: entry.value, expiry: entry.expiry).json.write(to: &lines)
      lines.append(UInt8(ascii: "\n"))
      if lines.count >= 1 << 16 { output(exchange(&lines, with: [])) }
    }
    output(lines)
  }
}
