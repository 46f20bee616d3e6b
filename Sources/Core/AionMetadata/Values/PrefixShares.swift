package import AionCatalog
package import AionModel

/// Finds out which keys under a prefix take the most room. It groups them by the part that follows
/// the prefix: under `job/`, the keys `job/done/1` and `job/done/2` count for `job/done/`.
///
/// A part ends at the next slash or colon. In a key without those, it ends at the next dash, dot or
/// underscore. The keys of one part are adjacent in the sorted tree. So one pass finds the largest
/// parts, and its memory does not grow with their number.
package struct PrefixShares {
  package struct Share: Equatable {
    package var keys = 0
    package var size = ByteCount.zero
  }

  /// The present part, and its keys so far.
  private struct Run {
    var prefix: [UInt8] = []
    var share = Share()
  }

  /// The largest first. A key without a further part is its own prefix.
  package private(set) var largest: [(prefix: MetadataKey, share: Share)] = []
  /// Of all keys, also those outside of `largest`.
  package private(set) var total = Share()
  private let limit: Int
  /// The largest part that was cut from `largest`. A part that is smaller need not be kept.
  private var least: (prefix: MetadataKey, size: ByteCount)?

  package var others: Share {
    largest.reduce(total) { Share(keys: $0.keys - $1.share.keys, size: $0.size - $1.share.size) }
  }

  /// - Parameter database: Nil for the cluster and all databases.
  package init(
    of state: ClusterSnapshot, under prefix: [UInt8], in database: DatabaseID?, limit: Int
  ) {
    self.limit = limit
    for id in database.map({ [$0] }) ?? [.cluster] + state.databases().map(\.id) {
      add(under: MetadataKey(database: id, bytes: prefix), of: state)
    }
    keepLargest()
  }

  private mutating func add(under prefix: MetadataKey, of state: ClusterSnapshot) {
    // The keys `a-a`, `a-b/x` and `a-c` sort in this order, so the part `a-b/` interrupts the keys
    // of the part `a-`. Parts that end in a slash or colon are therefore counted in one run
    // (major), and those that end in a dash, dot or underscore in another (minor).
    var (major, minor) = (Run(), Run())
    state.metadataRecords.elements(under: prefix).forEachValue { stored in
      let (key, size) = (stored.record.entry.key, ByteCount(stored.record.length))
      let (end, isMinor) = Self.endOfPart(of: key, from: prefix.bytes.count)
      if isMinor {
        count(key[..<end], size, in: &minor, of: prefix.database)
      } else {
        count(key[..<end], size, in: &major, of: prefix.database)
      }
    }
    for run in [major, minor] { finish(run, of: prefix.database) }
  }

  private static func endOfPart(of key: [UInt8], from start: Int) -> (Int, isMinor: Bool) {
    var minor: Int?
    for place in start..<key.count {
      switch Unicode.Scalar(key[place]) {
      case "/", ":": return (place + 1, false)
      case "-", ".", "_": minor = minor ?? place + 1
      default: break
      }
    }
    return (minor ?? key.count, minor != nil)
  }

  private mutating func count(
    _ part: ArraySlice<UInt8>, _ size: ByteCount, in run: inout Run, of database: DatabaseID
  ) {
    if !run.prefix.elementsEqual(part) {
      finish(run, of: database)
      run.prefix.replaceSubrange(run.prefix.indices, with: part)
      run.share = Share()
    }
    run.share.keys += 1
    run.share.size += size
  }

  private mutating func finish(_ run: Run, of database: DatabaseID) {
    guard run.share.keys > 0 else { return }
    total.keys += run.share.keys
    total.size += run.share.size
    let prefix = MetadataKey(database: database, bytes: run.prefix)
    if let least, (least.size, prefix) > (run.share.size, least.prefix) { return }
    largest.append((prefix, run.share))
    if largest.count / 2 > limit { keepLargest() }
  }

  private mutating func keepLargest() {
    largest.sort { ($1.share.size, $0.prefix) < ($0.share.size, $1.prefix) }
    guard largest.count > limit else { return }
    least = (largest[limit].prefix, largest[limit].share.size)
    largest.removeSubrange(limit...)
  }
}
