import AionModel
import AionPlane
import AionWire

/// Sends the pages of one watch to a client.
struct ChangeSender: Sendable {
  private let service: any ControlPlaneService
  private let client: ClientIdentity
  private let items: ItemStream
  private let heartbeat: Duration

  /// A page is sent in several when it is long.
  private static let pageLength = 1 << 20
  /// The longest page that fits into a frame, with room for its last fields.
  private static let longestPage = ConnectionLimits().frame.bytes - 64
  /// The heartbeats of all clients go out in this many bursts.
  private static let bursts = 8

  init(
    of service: some ControlPlaneService, to client: ClientIdentity, through items: ItemStream,
    heartbeat: Duration
  ) {
    self.service = service
    self.client = client
    self.items = items
    self.heartbeat = heartbeat
  }

  /// Stays on the connection's event loop while the pages are short. So a change for many clients
  /// wakes one thread.
  ///
  /// - Throws: The reason why it ended; it does not end by itself.
  func send(_ interest: Interest, from index: LogIndex) async throws(ClusterError) -> Never {
    let watch = try service.watch(interest, from: index)
    // A client that is ahead may have followed another log. It must see that before this one grows.
    if let contact = service.contact, contact.applied < index.previous { watch.interrupt() }
    let tolerance = heartbeat / Self.bursts
    var next = index
    let turn: ChangeWatch.Turn = { [items] size throws(ClusterError) in
      try await items.takeTurn(for: size.bytes)
    }
    while true {
      let alarm = Alarm.set(after: heartbeat, tolerance: tolerance) { watch.interrupt() }
      defer { alarm.cancel() }
      let page = try await watch.next(after: turn)
      if !watch.wasLong {
        try await send(page, of: watch, asked: next)
      } else {
        try await withTaskExecutorPreference(globalConcurrentExecutor) { () throws(ClusterError) in
          try await send(page, of: watch, asked: next)
        }
      }
      items.share.release()
      next = max(next, page.through.next)
    }
  }

  private func send(
    _ read: ChangePage, of watch: ChangeWatch, asked index: LogIndex
  ) async throws(ClusterError) {
    var page = read
    let level = client.knownLevel
    if level < .newest, let last = page.changes.last(where: { !$0.canBeFollowed(knowing: level) }) {
      throw .compacted(asked: index, oldest: last.index.next)
    }
    page.contact = service.contact
    page.isFiltered = watch.interest != .everything
    var part = WireWriter()
    let count = page.changes.count + page.entries.count
    for place in 0..<count {
      let (last, bytes) = field(at: place, of: page, by: watch)
      part.raw(bytes)
      // A refusal may repeat the longest name of its batch. The client would end its connection at
      // such a frame, again and again.
      guard part.count <= Self.longestPage else {
        throw .compacted(asked: index, oldest: last.next)
      }
      guard part.count >= Self.pageLength, place < count - 1 else { continue }
      page.encodeEnd(through: last, into: &part)
      guard await items.send(part.take()) else { throw .cancelled }
    }
    page.encodeEnd(through: page.through, into: &part)
    guard await items.send(part.take()) else { throw .cancelled }
  }

  /// One change, as a field of its page. A page has either batches or entries.
  private func field(
    at place: Int, of page: ChangePage, by watch: ChangeWatch
  ) -> (LogIndex, [UInt8]) {
    if page.changes.isEmpty {
      let change = page.entries[place]
      let bytes = watch.feed.encodings.bytes(at: change.index, as: .wireEntries(watch.interest)) {
        var writer = WireWriter()
        writer.message(4) { change.encode(into: &$0) }
        return writer.take()
      }
      return (change.index, bytes)
    }
    let change = page.changes[place]
    func encode() -> [UInt8] {
      let allowed = client.readsPasswords ? change : change.hidingPasswords()
      guard let shown = allowed?.readable(at: client.knownLevel) else { return [] }
      var writer = WireWriter()
      writer.message(1) { shown.encode(into: &$0) }
      return writer.take()
    }
    let form = SharedEncodings.Form.wire(showsPasswords: client.readsPasswords, client.knownLevel)
    return (change.index, watch.feed.encodings.bytes(at: change.index, as: form, encode: encode))
  }
}
