import AionCatalog
package import AionModel

/// The pages of one watch, in order. One task reads at a time, and none after an error.
package protocol PageReader: Sendable {
  /// Waits for the next page. It may be empty.
  func next() async throws(ClusterError) -> ChangePage
}

extension CommandProposer {
  /// The era of the log that it follows now.
  var presentEra: Era { _parts.feed?.era ?? _parts.client?.currentLog.era ?? .first }
}

extension ChangeSource {
  /// A position in the log that the source has now, or in that of `era`.
  func cursor(of interest: Interest, at index: LogIndex, in era: Era? = nil) -> WatchCursor {
    let (parts, era) = (_parts, era ?? presentEra)
    // It keeps the source alive, because a cache that is released stops following.
    return WatchCursor(at: index) { index in
      if let feed = parts.feed { return ChangeWatch(interest, from: index, in: feed, era: era) }
      return parts.client?.watch(interest, from: index, in: era)
        ?? SiftingReader(of: self, for: interest, from: index)
    }
  }
}

/// A position in the pages of a watch. It is a value: a copy goes on with a watch of its own.
struct WatchCursor: Sendable {
  private final class Opened: Sendable {
    let reader: any PageReader

    init(_ reader: any PageReader) { self.reader = reader }
  }

  private var wanted: LogIndex
  private let open: @Sendable (LogIndex) -> any PageReader
  private var opened: Opened?

  init(at index: LogIndex, open: @escaping @Sendable (LogIndex) -> any PageReader) {
    wanted = index
    self.open = open
  }

  /// A watch from here on, for a caller that reads it by itself at first.
  func makeReader() -> any PageReader { open(wanted) }

  /// - Parameter reader: An open watch that has not passed this position.
  mutating func goOn(with reader: any PageReader) { opened = Opened(reader) }

  mutating func next() async throws(ClusterError) -> ChangePage {
    if !isKnownUniquelyReferenced(&opened) { opened = nil }
    // An error leaves it nil, so the next call begins a new watch.
    let own = opened.take() ?? Opened(open(wanted))
    let page = try await own.reader.next()
    opened = own
    wanted = max(wanted, page.through.next)
    return page
  }
}
