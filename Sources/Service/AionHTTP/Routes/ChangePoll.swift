import AionModel
import AionPlane
import AionRPC
import AionText

/// One request for changes: it takes those that are there, or waits for the first one.
final class ChangePoll: Sendable {
  struct Start {
    /// Nil if the request has none.
    var index: LogIndex?
    /// As `LogName.text`; nil for the first page.
    var log: String?
  }

  private let call: Call
  private let start: LogIndex
  private let logName: String
  private let watch: ChangeWatch

  /// The changes behind this many bytes are left for the next page.
  private static let pageLength = APILimits.body / 4
  /// Polls that end at about the same time then share one confirmation by the leader.
  private static let tolerance = Duration.milliseconds(50)

  init(_ interest: Interest, from start: Start, in call: Call) async throws {
    guard let index = start.index else { throw Problem.invalid("give from, or after") }
    func isOfThisLog() -> Bool { start.log.map(call.source.logName.matches) ?? true }
    // A member that has just joined does not know its log's name yet.
    if !isOfThisLog() || call.source.logName.text == nil { _ = try await call.state() }
    guard isOfThisLog() else {
      throw Problem(
        410, "72000", "after is of another cluster, or from before a bootstrap; list again")
    }
    self.call = call
    self.start = index
    logName = call.source.logName.text ?? "\(call.source.cluster)"
    watch = try call.source.watch(interest, from: index)
  }

  /// JSON has each value twice.
  private var turn: ChangeWatch.Turn {
    { [share = call.share] size throws(ClusterError) in try await share.take(2 * size.bytes) }
  }

  func reply(waiting limit: Duration) async throws -> Reply {
    let page = try await page(waiting: limit)
    // Taken after the page, so that the records of its shards include all its changes.
    let state = page.changes.isEmpty ? nil : try await call.source.snapshot(.local(atLeast: .zero))
    guard watch.wasLong else { return render(page, in: state) }
    // It may have waited for its turn.
    try call.reviewCredential()
    return await withTaskExecutorPreference(BulkExecutor.shared) { render(page, in: state) }
  }

  private func page(waiting limit: Duration) async throws -> ChangePage {
    // Without a wait, the page must have every change that was acknowledged before.
    let local = try await call.source.snapshot(.local(atLeast: .zero)).applied
    // A client learns every index from this log, so one beyond its end comes from another.
    if limit == .zero || start > local.next, try await start > call.state().applied.next {
      throw ClusterError.otherLog(asked: start)
    }
    var found = try await available()
    guard found.isEmpty, limit > .zero else { return found }
    // Only now, so that a request is never refused for lack of a place if its changes are there.
    try call.waiting.enter()
    defer { call.waiting.leave() }
    do {
      found = try await call.waiting.attend(call) { try await wait(atMost: limit) }
    } catch  where Problem(error).status == 503 && watch.position > start {
      // The member closes. After its restart it may lack the entries that this request has passed.
      return ChangePage(changes: [], through: watch.position.previous)
    }
    // A member that is cut off from its group has no changes either. The read then fails with 503,
    // so the client asks another member, and does not take the silence for an idle catalog.
    if found.isEmpty { _ = try await call.state() }
    return found
  }

  private func available() async throws -> ChangePage {
    while true {
      let page = try await watch.available(after: turn)
      let shown = page.withoutBookkeeping
      if page.isEmpty || !shown.isEmpty { return shown }
    }
  }

  /// - Returns: An empty page if the time is over; nil if the call was interrupted.
  private func wait(atMost limit: Duration) async throws -> ChangePage? {
    let interrupt: @Sendable () -> Void = { [watch] in watch.interrupt() }
    let alarm = Alarm.set(after: limit, tolerance: Self.tolerance, ring: interrupt)
    let notice = call.interruption.notify(interrupt)
    defer {
      alarm.cancel()
      call.interruption.forget(notice)
    }
    while call.interruption.value == nil {
      // A poll that waits holds nothing.
      call.share.release()
      let page = try await watch.next(after: turn).withoutBookkeeping
      if !page.isEmpty || !alarm.isPending { return page }
    }
    return nil
  }

  /// Joins the JSON of the changes, which all their receivers share.
  private func render(_ page: ChangePage, in state: ClusterSnapshot?) -> Reply {
    var body = ReplyBody(Array(#"{"changes":["#.utf8))
    let empty = body.count
    var next = page.through.next
    func add(_ index: LogIndex, as form: SharedEncodings.Form, _ json: () -> JSONValue) {
      guard body.count < Self.pageLength else { return next = min(next, index) }
      if body.count > empty { body.append([UInt8(ascii: ",")]) }
      let shared = watch.feed.encodings.bytes(at: index, as: form) {
        var bytes: [UInt8] = []
        json().write(to: &bytes)
        return bytes
      }
      body.append(shared)
    }
    for change in page.entries {
      add(change.index, as: .jsonEntries(watch.interest)) { Form.metadataChange.write(change) }
    }
    if let state {
      for change in page.changes {
        let hasTables = change.summary.topics.contains {
          if case .table = $0 { true } else { false }
        }
        add(change.index, as: .json(shardsAt: hasTables ? state.applied : .zero)) {
          Form.change.write(Found(record: change, state: state))
        }
      }
    }
    let position = EventID(logName, next.previous).text
    body.append(Array("],\"next\":\"\(next.rawValue)\",\"position\":\"\(position)\"}\n".utf8))
    var reply = Reply(type: "application/json", [])
    reply.body = body
    return reply
  }
}

extension ChangePage {
  fileprivate var withoutBookkeeping: ChangePage {
    var page = self
    page.changes.removeAll { !$0.isOfCatalog }
    return page
  }
}
