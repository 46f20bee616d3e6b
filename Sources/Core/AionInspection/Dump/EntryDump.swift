import AionCatalog
package import AionLog
package import AionModel
import AionRaft
import AionWire
import Dispatch

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// Prints the entries of a log, many at a time on all processors.
package struct EntryDump {
  package struct Options: Sendable {
    package var form = EntryWriter.Form.text
    package var reader = Audience.program
    package var from = LogIndex.zero
    package var to = LogIndex(.max)
    package var filter = EntryFilter()
    package var pattern: TextPattern?
    package var limit = Int.max
    /// Whether commands are applied to find their outcomes.
    package var hasOutcomes = false

    package init() {}
  }

  private let data: DataDirectory
  private let options: Options
  private let emit: ([UInt8]) -> Void
  private var stream: EntryStream
  private var replay: StateReplay?
  private var databases: DatabaseNames
  private var nameSearch: NameSearch
  private var outcomeSearch: OutcomeSearch
  /// Nil unless the filter names a node.
  private var nodeShards: NodeShards?
  /// Whether no entry was applied since `replay` began.
  private var isReplayNew = true
  private var writers: [EntryWriter]
  private var waiting: [DumpedRun] = []
  private var waitingCount = 0
  private var printed = 0
  /// The newest time so far.
  private var time = WallTime.epoch
  /// The damaged places, at which entries may be missing.
  package var damages: [LogDamage] { stream.damages }
  /// The places where entries are missing but included in a snapshot.
  package var leftovers: [LogDamage] { stream.leftovers }
  /// The lost end of the log, if requested entries may lie in it.
  package var missingEnd: MissingEnd? { stream.missingEnd }
  /// Remarks for the reader of the dump.
  package private(set) var remarks: [String] = []

  /// The number of entries that are formatted at a time: few at first, so that output begins at
  /// once, then enough to occupy all processors.
  private var portion = 128
  private static let largestPortion = 8_192

  /// - Parameter print: Receives complete lines.
  package init(
    of data: DataDirectory, _ options: Options, print: @escaping ([UInt8]) -> Void
  ) throws(LogFault) {
    self.data = data
    self.options = options
    self.emit = print
    var start = options.from.previous
    if options.hasOutcomes {
      replay = try StateReplay(of: data, upTo: .index(start))
      start = replay?.applied ?? start
      if replay == nil {
        replay = (try? StateReplay(oldestOf: data)).flatMap { $0.applied < options.to ? $0 : nil }
        remarks.append(
          replay.map {
            "outcomes are known from entry \($0.applied.next.words) on: the state before earlier "
              + "entries is not in this directory"
          } ?? "outcomes are unknown: the state before these entries is not in this directory")
      }
    }
    nameSearch = NameSearch(in: data)
    outcomeSearch = OutcomeSearch(in: data)
    nodeShards = options.filter.node.map { NodeShards(on: $0) }
    stream = try EntryStream(
      of: data, after: start, through: options.to, passesDamage: true)
    databases = DatabaseNames(inSnapshotsOf: data)
    var writer = EntryWriter(
      options.form, filter: options.filter, pattern: options.pattern, databases: databases,
      members: { data.words(of: $0) })
    writer.marksProposed = replay != nil
    writer.reader = options.reader
    writers = Array(repeating: writer, count: ProcessInfo.processInfo.activeProcessorCount)
    if options.form == .text {
      emit(Array((EntryWriter.heading(knowsOutcomes: replay != nil) + "\n").utf8))
    }
  }

  /// - Returns: The last batch if it is incomplete and may have had requested entries.
  package mutating func run() throws(LogFault) -> TornTail? {
    while !isDone, let run = try stream.next() { take(run) }
    flush()
    remarkOnBeginning()
    return stream.tail.flatMap { $0.after < options.to ? $0 : nil }
  }

  /// Otherwise a range before the log would look as if it had no entries.
  private mutating func remarkOnBeginning() {
    guard let base = stream.base, base > .zero, options.from <= base,
      options.from > LogIndex(1) || options.to <= base
    else { return }
    remarks.append("the log begins at entry \(base.next.words): it no longer has earlier entries")
  }

  /// Continues with entries that a running server writes. Ends if the end of the log is missing.
  ///
  /// - Parameter wait: Waits a moment; returns false to end.
  package mutating func follow(wait: () -> Bool) throws(LogFault) {
    // The next batch says that an entry is committed. Without a next batch, nothing says it.
    let longestWait = 5
    var pauses = 0
    while !isDone {
      var isNew = false
      while !isDone, let run = try stream.next(holdsUndecided: pauses < longestWait) {
        take(run)
        isNew = true
      }
      if missingEnd != nil {
        _ = try run()
        return
      }
      flush()
      guard !isDone, !stream.isComplete, wait() else { return }
      pauses = isNew || !stream.isHolding ? 0 : pauses + 1
      try stream.resume()
    }
  }

  private var isDone: Bool { printed >= options.limit }

  private mutating func take(_ run: EntryStream.Run) {
    let isApplied = run.fate == .committed && replay != nil
    var applied: [(CommandBatch, BatchOutcome)?] = []
    var implied: [LogIndex: ImpliedSubjects] = [:]
    let followsShards = options.filter.followsShards
    for entry in isApplied || followsShards ? run.entries : [] {
      let result = isApplied ? apply(entry) : nil
      if isApplied { applied.append(result) }
      if followsShards { implied[entry.index] = subjects(of: entry, run.fate, applied: result) }
    }
    var dumped = DumpedRun(run, after: time, segmentTime: stream.segmentTime, applied: applied)
    dumped.implied = implied
    time = DumpedRun.newestTime(in: run.entries) ?? time
    dumped.keep(options.from...options.to)
    guard !dumped.entries.isEmpty else { return }
    waitingCount += dumped.entries.count
    waiting.append(dumped)
    guard waitingCount >= portion else { return }
    flush()
    portion = min(portion * 2, Self.largestPortion)
  }

  /// Nil if the entry implies none.
  private mutating func subjects(
    of entry: Entry, _ fate: Fate, applied: (CommandBatch, BatchOutcome)?
  ) -> ImpliedSubjects? {
    guard case .command(let bytes) = entry.payload,
      let batch = applied?.0 ?? (try? CommandBatch(decoding: bytes))
    else { return nil }
    var implied = ImpliedSubjects()
    if fate != .overwritten, batch.commands.contains(where: \.subjects.takesNewID) {
      implied.outcome = applied?.1 ?? outcomeSearch.outcome(at: entry.index)
    }
    implied.hasNode = nodeShards?.take(batch, fate, applied?.1 ?? implied.outcome) ?? false
    return implied.hasNode || implied.outcome != nil ? implied : nil
  }

  private mutating func apply(_ entry: Entry) -> (CommandBatch, BatchOutcome)? {
    guard let applied = replay?.applied, entry.index > applied else { return nil }
    guard entry.index == applied.next else {
      if let later = StateReplay(of: data, afterSkipTo: entry.index) {
        replay = later
        return apply(entry)
      }
      replay = StateReplay(of: data, including: entry.index.previous)
      isReplayNew = true
      remarks.append(
        "the log lacks \((applied.next...entry.index.previous).entryWords): "
          + (replay.map { "outcomes are known again from entry \($0.applied.next.words) on" }
            ?? "later outcomes are unknown"))
      return apply(entry)
    }
    if isReplayNew, let state = replay?.state.snapshot {
      nodeShards?.begin(at: state)
      isReplayNew = false
    }
    do throws(WireError) {
      guard let (batch, outcome) = try replay?.apply(entry) else { return nil }
      databases.learn(from: batch, outcome)
      return (batch, outcome)
    } catch {
      replay = nil
      remarks.append(
        "the command at index \(entry.index) cannot be read (\(error)): what became of those after "
          + "it is not told")
      return nil
    }
  }

  private mutating func flush() {
    guard waitingCount > 0, !isDone else { return }
    for place in writers.indices {
      (writers[place].databases, writers[place].unnamed) = (databases, nil)
    }
    for lines in writeWaiting() where !isDone {
      let (shown, count) = lines.prefix(lines: options.limit - printed)
      printed += count
      if !shown.isEmpty { emit(shown) }
    }
  }

  /// The lines of the waiting entries, in order.
  private mutating func writeWaiting() -> [[UInt8]] {
    let count = waitingCount < 256 ? 1 : writers.count
    let chunks = LineChunks(writers: writers, parts: takeWaiting(in: count))
    DispatchQueue.concurrentPerform(iterations: count) { chunks.write($0) }
    if replay == nil, let unnamed = chunks.unnamed {
      nameSearch.learn(for: unnamed, into: &databases)
      let names = databases
      DispatchQueue.concurrentPerform(iterations: count) { chunks.rewrite($0, with: names) }
    }
    let (lines, used) = chunks.taken()
    writers.replaceSubrange(..<count, with: used)
    return lines
  }

  /// The waiting entries in parts of equal length.
  private mutating func takeWaiting(in count: Int) -> [[DumpedRun]] {
    let size = (waitingCount + count - 1) / count
    var parts: [[DumpedRun]] = [[]]
    var room = size
    for var run in waiting {
      while run.entries.count > room {
        parts[parts.count - 1].append(run.removeFirst(room))
        parts.append([])
        room = size
      }
      room -= run.entries.count
      parts[parts.count - 1].append(run)
    }
    waiting.removeAll(keepingCapacity: true)
    waitingCount = 0
    while parts.count < count { parts.append([]) }
    return parts
  }
}
