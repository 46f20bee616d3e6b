import AionModel
import AionPlane

/// Where the next `pick` of an attempt begins.
///
/// The state still has the jobs that the attempt has picked and deleted. If each pick began at the
/// first job, it would read all of those again, and many picks would take quadratic time. So a pick
/// begins at the first job that was free for the last one, unless a put has come before that.
struct PickStarts {
  private struct Start {
    /// Nil for the order of the keys.
    let index: IndexDefinition?
    /// The keys or positions that hold no free job.
    var passed: MetadataRange
  }

  /// Each put looks at all of them.
  private static var mostQueues: Int { 8 }

  private var starts: [Start] = []

  func rest(of range: MetadataRange, by index: IndexDefinition?) -> MetadataRange {
    place(of: range, by: index).map { range.from(starts[$0].passed.end) } ?? range
  }

  mutating func pass(_ range: MetadataRange, by index: IndexDefinition?, before first: [UInt8]) {
    if let place = place(of: range, by: index) { starts.remove(at: place) }
    if starts.count == Self.mostQueues { starts.removeFirst() }
    starts.append(Start(index: index, passed: range.before(first)))
  }

  mutating func notePut(of value: [UInt8], at key: MetadataKey) {
    for (place, start) in starts.enumerated() {
      var position: MetadataKey? = key
      if let index = start.index {
        position = key.starts(with: index.prefix) ? index.row(of: value, at: key)?.position : nil
      }
      guard let position, start.passed.contains(position) else { continue }
      starts[place].passed = start.passed.before(position.bytes)
    }
  }

  private func place(of range: MetadataRange, by index: IndexDefinition?) -> Int? {
    starts.firstIndex {
      $0.passed.start == range.start && $0.passed.database == range.database && $0.index == index
    }
  }
}
