/// A stretch of events in which one folder has most of the changes. A folder is a prefix that ends
/// in `/` or `:`.
///
/// A change in the folder scores 1, and any other scores -3. A run is a stretch with the highest
/// score, if that is at least 20.
struct FolderRun {
  typealias Event = ChangeBursts.Event

  /// Some events, and the prefixes that tell them from the others between their first and last one.
  struct Part {
    let events: [Event]
    var under: [UInt8]?
    var except: [UInt8]?
  }

  private static let leastScore = 20
  private static let penalty = 3
  /// A program that goes through more folders than this does so on purpose.
  private static let mostRuns = 16
  /// Among so many folders, a run stands out if it has this many times the median score.
  private static let outlierFactor = 5

  private let folder: ArraySlice<UInt8>
  private var places: ClosedRange<Int>
  private var score = 0
  private var bestScore = 0
  /// The changes in all folders, up to the last event of this one.
  private var seen = 0

  /// - Parameter folder: The events are all those under it, from the first to the last of them.
  static func split(_ events: [Event], under folder: [UInt8]? = nil) -> [Part] {
    var runs = all(in: events)
    if runs.count > mostRuns {
      let median = runs.map(\.bestScore).sorted()[runs.count / 2]
      runs.removeAll { $0.bestScore < outlierFactor * median }
    }
    guard runs.count <= mostRuns else { return [Part(events: events, under: folder)] }
    var (parts, start) = ([Part](), 0)
    for run in runs where run.places.lowerBound >= start {
      parts.append(Part(events: Array(events[start..<run.places.lowerBound]), under: folder))
      let (during, inner) = (events[run.places], Array(run.folder))
      parts += split(during.filter { $0.edits.prefix.starts(with: inner) }, under: inner)
      let others = during.filter { !$0.edits.prefix.starts(with: inner) }
      parts.append(Part(events: others, under: folder, except: inner))
      start = run.places.upperBound + 1
    }
    return parts + [Part(events: Array(events[start...]), under: folder)]
  }

  /// Of the folders directly below the prefix that all events share, in the order of their starts.
  private static func all(in events: [Event]) -> [FolderRun] {
    guard let first = events.first else { return [] }
    let shared = events.reduce(first.edits.prefix) { $0.sharedPrefix(with: $1.edits.prefix) }.count
    var (ended, open, seen) = ([FolderRun](), [ArraySlice<UInt8>: FolderRun](), 0)
    for (place, event) in events.enumerated() {
      defer { seen += event.edits.count }
      let prefix = event.edits.prefix
      guard let end = prefix[shared...].firstIndex(where: "/:".utf8.contains) else { continue }
      let new = FolderRun(folder: prefix[...end], places: place...place, seen: seen)
      var run = open[new.folder] ?? new
      run.score -= penalty * (seen - run.seen)
      if run.score <= max(0, run.bestScore - penalty * leastScore) {
        if run.bestScore >= leastScore { ended.append(run) }
        run = new
      }
      run.add(event, at: place, after: seen)
      open[new.folder] = run
    }
    return (ended + open.values.filter { $0.bestScore >= leastScore })
      .sorted { $0.places.lowerBound < $1.places.lowerBound }
  }

  private init(folder: ArraySlice<UInt8>, places: ClosedRange<Int>, seen: Int) {
    (self.folder, self.places, self.seen) = (folder, places, seen)
  }

  private mutating func add(_ event: Event, at place: Int, after changes: Int) {
    score += event.edits.count
    seen = changes + event.edits.count
    guard score > bestScore else { return }
    bestScore = score
    places = places.lowerBound...place
  }
}
