import AionCatalog
package import AionModel
import Synchronization

/// A reader's end of one watch at a feed. The watch lasts as long as this object.
///
/// Its calls may run on an event loop: they move long work to the global executor.
package final class ChangeWatch: PageReader {
  /// Waits until a server has the memory for a page of this size. Until then the watch has copied
  /// and decoded nothing. After an error the page is lost, and the watch must end.
  package typealias Turn = @Sendable (ByteCount) async throws(ClusterError) -> Void

  package let feed: ChangeFeed
  private let watcher: Watcher
  private let era: Era
  private let ended: (@Sendable () -> Void)?
  private let lastSize = Atomic(0)

  /// Matching, decoding or encoding this much takes well under a millisecond.
  private static var briefSize: ByteCount { .kibibytes(4) }

  /// - Parameter era: The era of the index; by default the feed's.
  package init(
    _ interest: Interest, from index: LogIndex, in feed: ChangeFeed, era: Era? = nil,
    ended: (@Sendable () -> Void)? = nil
  ) {
    let watcher = Watcher(interest, from: index)
    self.era = feed.state.withLock { state in
      if index <= state.through { watcher.miss(from: index) }
      state.watchers.add(watcher)
      return era ?? state.era
    }
    self.feed = feed
    self.watcher = watcher
    self.ended = ended
    feed.state.withLock { $0.atNextWatch.take() }?()
  }

  deinit {
    feed.state.withLock { [watcher] in $0.watchers.remove(watcher) }
    ended?()
  }

  package var interest: Interest { watcher.interest }

  /// The first index that no page has covered.
  package var position: LogIndex { feed.state.withLock { _ in watcher.start } }

  /// Whether the last page is too long to be encoded on an event loop.
  package var wasLong: Bool { lastSize.load(ordering: .relaxed) > Self.briefSize.bytes }

  /// Waits for a change that matches, or for `interrupt`. Without a filter any entry ends the wait.
  ///
  /// - Throws: `compacted`, `closed`, `cancelled`.
  package func next() async throws(ClusterError) -> ChangePage { try await next(after: nil) }

  package func next(after turn: Turn?) async throws(ClusterError) -> ChangePage {
    let first = position
    while true {
      let (isInterrupted, isClosed) = feed.state.withLock {
        (exchange(&watcher.isInterrupted, with: false), $0.isClosed)
      }
      let page = try await available(after: turn)
      if !page.isEmpty || page.through >= first && interest == .everything { return page }
      if isClosed { throw .closed }
      if isInterrupted { return page }
      if Task.isCancelled { throw .cancelled }
      await sleep()
    }
  }

  /// Makes the call of `next` that waits, or the coming one, return at once.
  package func interrupt() {
    feed.state.withLock { _ in watcher.isInterrupted = true }
    wake()
  }

  /// The next page, without a wait. If it is empty, it covers all that is published.
  package func available(after turn: Turn? = nil) async throws(ClusterError) -> ChangePage {
    while true {
      let buffered = try feed.state.withLock { state throws(ClusterError) in
        try requireEra(of: state)
        return watcher.hasBuffered || watcher.missedFrom == nil
          ? watcher.takePage(published: state.through) : nil
      }
      if let buffered {
        lastSize.store(buffered.size.bytes, ordering: .relaxed)
        if wasLong { try await turn?(buffered.size) }
        return buffered.page
      }
      let rebuild = feed.state.withLock { $0.rebuild(toRead: watcher.missedFrom ?? watcher.start) }
      try await rebuild?()
      let page = try await readHistory(after: turn)
      if !page.isEmpty { return page }
    }
  }

  private func requireEra(of state: ChangeFeed.State) throws(ClusterError) {
    guard state.era == era else { throw .otherLog(asked: watcher.start) }
  }

  private func sleep() async {
    await withTaskCancellationHandler {
      await withUnsafeContinuation { (sleeper: Watcher.Sleeper) in
        let hasNews = feed.state.withLock { state in
          let hasNews =
            watcher.hasBuffered || watcher.missedFrom != nil || watcher.isInterrupted
            || state.isClosed || state.era != era || Task.isCancelled
          if !hasNews { watcher.sleeper = sleeper }
          return hasNews
        }
        if hasNews { sleeper.resume() }
      }
    } onCancel: {
      wake()
    }
  }

  private func wake() { feed.state.withLock { _ in watcher.sleeper.take() }?.resume() }
}

// MARK: - Catching up

extension ChangeWatch {
  private typealias Summaries = [(index: LogIndex, summary: ChangeSummary, size: ByteCount)]

  /// The watcher's part of some summaries.
  private struct Selection {
    var batches: [LogIndex] = []
    var entries: [MetadataChange] = []
    var size = ByteCount.zero
    /// The first change that is left for the next page.
    var rest: LogIndex?
  }

  /// Reads one page from where the watcher has fallen behind. It matches and decodes outside of the
  /// lock, which the writer needs.
  private func readHistory(after turn: Turn?) async throws(ClusterError) -> ChangePage {
    let (summaries, end) = try feed.state.withLock { state throws(ClusterError) in
      try takeSummaries(from: state)
    }
    let work = summaries.reduce(0) { $0 + $1.summary.size.bytes } * interest.filters.count
    var selection = try await perform(ByteCount(work)) { () throws(ClusterError) in
      var selection = try self.select(from: summaries, limitsBatches: turn != nil)
      if turn != nil, selection.size > Self.briefSize { selection.entries = [] }
      return selection
    }
    if let turn, selection.size > Self.briefSize {
      // Long batches are also copied out of the history, and decoded.
      let copies = selection.batches.isEmpty || selection.size < Watcher.bufferSize ? 1 : 3
      try await turn(ByteCount(copies * selection.size.bytes))
      if case .entries = interest {
        selection = try await perform(ByteCount(work)) { () throws(ClusterError) in
          try self.select(from: summaries, limitsBatches: true)
        }
      }
    }
    let kept = try feed.state.withLock { state throws(ClusterError) -> [KeptChange] in
      try requireEra(of: state)
      if let rest = selection.rest {
        // Later changes may be in the buffer by now. They come again.
        watcher.missedFrom = rest
        _ = watcher.takePage(published: state.through)
      }
      if let first = selection.batches.first, selection.batches.count == summaries.count {
        return try state.read(from: first, limit: summaries.count)
      }
      var kept: [KeptChange] = []
      for index in selection.batches { kept += try state.read(from: index, limit: 1) }
      return kept
    }
    lastSize.store(selection.size.bytes, ordering: .relaxed)
    let encoded = ByteCount(kept.reduce(0) { $0 + $1.encodedLength })
    let changes = try await perform(encoded) { () throws(ClusterError) in try kept.decoded() }
    var page = ChangePage(changes: changes, through: (selection.rest ?? end).previous)
    page.entries = selection.entries
    return page
  }

  /// If they reach the newest change, the feed hands over the later ones.
  private func takeSummaries(
    from state: ChangeFeed.State
  ) throws(ClusterError) -> (Summaries, end: LogIndex) {
    let summaries = try state.history.summaries(
      from: watcher.missedFrom ?? watcher.start, limit: ChangePage.longest)
    watcher.missedFrom = summaries.count < ChangePage.longest ? nil : summaries.last?.index.next
    watcher.start = watcher.missedFrom ?? state.through.next
    return (summaries, watcher.start)
  }

  private func select(
    from summaries: Summaries, limitsBatches: Bool
  ) throws(ClusterError) -> Selection {
    var selection = Selection()
    for (index, summary, size) in summaries where selection.rest == nil {
      switch interest.share(of: summary.topics) {
      case .nothing: break
      case .batch where !limitsBatches || selection.size < Watcher.bufferSize:
        selection.batches.append(index)
        selection.size += size
      case .edits(let edits) where selection.size < Watcher.bufferSize:
        let change = MetadataChange(index: index, edits: edits)
        selection.entries.append(change)
        selection.size += change.size
      case .unknownEdits where selection.entries.isEmpty:
        throw .compacted(asked: index, oldest: index.next)
      case .batch, .edits, .unknownEdits: selection.rest = index
      }
    }
    return selection
  }

  private func perform<Answer: Sendable>(
    _ size: ByteCount, _ work: @escaping @Sendable () throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    guard size > Self.briefSize else { return try work() }
    return try await Task.detached { Result(catching: work) }.value.get()
  }
}
