import AionLog
import AionModel
import AionNode
import AionRaft

extension World {
  func send(_ envelope: Envelope, by process: MemberProcess<Machine>) throws(Violation) {
    try ledger.noteVote(in: envelope)
    guard finds(envelope.to, from: process, envelope) else {
      return reportUnreachable(envelope.to, from: envelope.from, process)
    }
    let route = Route(envelope.from, envelope.to)
    let arrivals = network.arrivals(of: route, sentAt: now)
    trace.note(5, route.from.rawValue, route.to.rawValue, UInt64(arrivals.count))
    note(envelope)
    say("\(route.from) → \(route.to) \(envelope.text)\(arrivals.isEmpty ? " (lost)" : "")")
    for arrival in arrivals { queue.add(.deliver(envelope), at: arrival) }
    if arrivals.isEmpty { reportUnreachable(envelope.to, from: envelope.from, process) }
  }

  /// Sends envelopes that left before a sync, unless the member crashed before that time.
  func leave(_ id: ReplicaID, _ number: Int, _ envelopes: [Envelope]) throws(Violation) {
    guard let process = process(id, number) else { return }
    for envelope in envelopes { try send(envelope, by: process) }
  }

  func deliver(_ envelope: Envelope) throws(Violation) {
    let place = Int(envelope.to.rawValue) - 1
    guard place < replicas.count, let process = replicas[place].process else {
      if let sender = replica(envelope.from).process {
        reportUnreachable(envelope.to, from: envelope.from, sender)
      }
      return
    }
    trace.note(6, envelope.from.rawValue, envelope.to.rawValue)
    try give(.envelopes([envelope]), to: replicas[place], process)
  }

  /// Sometimes notifies the sender that the receiver cannot be reached, as a transport may.
  private func reportUnreachable(
    _ peer: ReplicaID, from sender: ReplicaID, _ process: MemberProcess<Machine>
  ) {
    guard processGenerator.below(4) == 0 else { return }
    queue.add(.unreachable(sender, process: process.number, peer), at: now + network.odds.latency)
  }

  /// Breaks the connections of the other members to a process that ended, unless its whole machine
  /// went down.
  func reportLost(_ id: ReplicaID) {
    guard scenario.faults[.brokenConnection] > .off else { return }
    let isMachine = draw(for: .brokenConnection) { $0.below(3) == 0 }
    guard !isMachine else { return }
    for other in replicas where other.id != id && !network.isCut(Route(id, other.id)) {
      guard let process = other.process else { continue }
      let time = now + network.odds.latency
      queue.add(.lost(other.id, process: process.number, id), at: time)
    }
  }

  private func note(_ envelope: Envelope) {
    switch envelope.body {
    case .raft(let message):
      switch message.body {
      case .appendReply(_, .rejected): coverage.note(.appendRejected)
      case .timeoutNow: coverage.note(.leadershipHandedOver)
      case .preVoteReply(_, .refused): coverage.note(.preVoteRefused)
      case .voteReply(_, .refused): coverage.note(.voteRefused)
      default: break
      }
    case .snapshotOffer: coverage.note(.snapshotOffered)
    case .snapshotChunk: coverage.note(.snapshotChunkSent)
    case .snapshotProgress(let progress):
      coverage.note(.snapshotRefused, if: progress.state == .refused)
    case .introduction, .readmission, .refusal: break
    }
  }
}

extension Envelope {
  /// The envelope as a line of text.
  var text: String {
    switch body {
    case .raft(let message): message.text
    case .introduction(let introduction): "introduces \(introduction.instances.map(\.replica))"
    case .readmission: "asks to be readmitted"
    case .refusal(let reason): "refuses: \(reason)"
    case .snapshotOffer(let offer): "offers snapshot \(offer.metadata.position)"
    case .snapshotChunk(let chunk): "sends \(chunk.bytes.count) B at \(chunk.offset.bytes)"
    case .snapshotProgress(let progress): "snapshot \(progress.file.position): \(progress.state)"
    }
  }
}

extension Message {
  fileprivate var text: String {
    switch body {
    case .vote(let term, let last, _, _): "asks for a vote in term \(term), last \(last)"
    case .voteReply(let term, let answer):
      "\(answer == .granted ? "grants" : "refuses") a vote in \(term)"
    case .preVote(let term, let last, _): "would campaign in term \(term), last \(last)"
    case .preVoteReply(let term, let answer):
      "\(answer == .granted ? "would" : "would not") vote in \(term)"
    case .append(let term, let previous, let entries, let commit):
      "appends \(entries.count) after \(previous) in \(term), commit \(commit)"
    case .appendReply(let term, let result): "answers in \(term): \(result)"
    case .heartbeat(let term, let commit, _): "heartbeat in \(term), commit \(commit)"
    case .heartbeatReply(let term, _): "heartbeat reply in \(term)"
    case .snapshot(let term, let metadata): "snapshot \(metadata.position) in \(term)"
    case .timeoutNow(let term): "hands over in \(term)"
    case .propose(let proposals): "passes on \(proposals.count)"
    case .transferLeadership(let term, let target): "asks to hand over to \(target) in \(term)"
    case .readIndex(let read): "asks for read \(read)"
    case .readIndexReply(let term, let read, let index): "read \(read) at \(index) in \(term)"
    }
  }
}
