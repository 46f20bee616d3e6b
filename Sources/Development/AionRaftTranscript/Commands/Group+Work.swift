import AionModel
import AionRaft

extension Group {
  /// `process-ready 1 2`: processes the output of members 1 and 2. With `apply=last` entries are
  /// applied last, as `Output` describes it. With `crash=before-sync` or `crash=after-sync` the
  /// member crashes right before or after the sync.
  mutating func processReady(_ command: Command) throws(TranscriptError) {
    let crash = command.value("crash")
    guard crash == nil || crash == "before-sync" || crash == "after-sync" else {
      throw command.complaint("unknown crash point")
    }
    let places = try places(command)
    for place in places where !nodes[place].isDown {
      if let crash {
        crashInReady(place, isSaved: crash == "after-sync")
      } else if places.count == 1 {
        processReady(place, appliesLast: command.value("apply") == "last")
      } else {
        print("> \(nodes[place].core.id) handling Ready\n")
        indented { $0.processReady(place) }
      }
    }
  }

  /// Saves, applies, sends and acknowledges one output, in the order of etcd's transcripts: the
  /// core learns of applied entries before it learns of saved ones.
  mutating func processReady(_ place: Int, appliesLast: Bool = false) {
    let output = nodes[place].core.takeOutput()
    print(output.transcriptText)
    nodes[place].disk.save(output)
    if appliesLast { nodes[place].core.persisted(through: output.receipt) }
    for entry in output.committed {
      nodes[place].core.applied(through: entry.index)
      let state = SnapshotMetadata(
        position: entry.position, membership: nodes[place].core.membership)
      nodes[place].disk.applied = state
      nodes[place].core.snapshotTaken(state)
    }
    inFlight += output.sent
    if !appliesLast { nodes[place].core.persisted(through: output.receipt) }
    nodes[place].core.checkInvariants()
  }

  /// Only messages that do not wait for the sync are sent.
  private mutating func crashInReady(_ place: Int, isSaved: Bool) {
    let output = nodes[place].core.takeOutput()
    print(output.transcriptText)
    if isSaved { nodes[place].disk.save(output) }
    inFlight += output.messages
    nodes[place].isDown = true
  }

  /// `deliver-msg 3`, `duplicate-msg 3`, `drop-msg 3`: the third of all messages in flight, in the
  /// order in which they were sent. `duplicate-msg` delivers the message and keeps it in flight.
  mutating func handleMessage(_ command: Command) throws(TranscriptError) {
    let number = Int(clamping: try command.number(command.plain.first ?? ""))
    guard inFlight.indices.contains(number - 1) else { return print("no messages\n") }
    let message = inFlight[number - 1]
    if command.name != "duplicate-msg" { inFlight.remove(at: number - 1) }
    let isLost = command.name == "drop-msg" || isUnreachable(message)
    print((isLost ? "dropped: " : "") + message.transcriptText + "\n")
    if !isLost { step(Int(message.to.rawValue) - 1, .message(message)) }
  }

  /// `deliver-msgs 1 2 type=MsgApp drop=(3)`
  mutating func deliverMessages(_ command: Command) throws(TranscriptError) {
    var handled = 0
    for argument in command.arguments where argument.key != "type" {
      let isDropped = argument.key == "drop"
      for text in isDropped ? argument.values : [argument.key] {
        let receiver = ReplicaID(try command.number(text))
        handled += deliver(to: receiver, kind: command.value("type"), isDropped: isDropped)
      }
    }
    if handled == 0 { print("no messages\n") }
  }

  /// Delivers or drops the messages in flight to a member, and returns their number.
  @discardableResult
  mutating func deliver(to receiver: ReplicaID, kind: String? = nil, isDropped: Bool) -> Int {
    let due = inFlight.filter { $0.to == receiver && (kind == nil || $0.body.kind == kind) }
    inFlight.removeAll { $0.to == receiver && (kind == nil || $0.body.kind == kind) }
    for message in due {
      let isLost = isDropped || isUnreachable(message)
      print((isLost ? "dropped: " : "") + message.transcriptText + "\n")
      if !isLost { step(Int(receiver.rawValue) - 1, .message(message)) }
    }
    return due.count
  }

  private func isUnreachable(_ message: Message) -> Bool {
    let place = Int(message.to.rawValue) - 1
    guard nodes.indices.contains(place), !nodes[place].isDown else { return true }
    return cutOff.contains(message.from) != cutOff.contains(message.to)
  }

  /// `partition 1 2`: members 1 and 2 reach only one another, until `heal`.
  mutating func partition(_ command: Command) throws(TranscriptError) {
    cutOff = Set(try places(command).map { nodes[$0].core.id })
  }

  /// Processes outputs and messages of the named members, or of all, until there are none left.
  mutating func stabilize(_ command: Command) throws(TranscriptError) {
    let wasQuiet = isQuiet
    if let level = command.value("log-level") { try setLevel(level, command) }
    defer { isQuiet = wasQuiet }
    let named = try places(command)
    let places = named.isEmpty ? Array(nodes.indices) : named
    var rounds = 0
    while stabilizeOnce(places) {
      rounds += 1
      guard rounds < 10_000 else { throw command.complaint("does not settle") }
    }
  }

  private mutating func stabilizeOnce(_ places: [Int]) -> Bool {
    var hasWorked = false
    for place in places where !nodes[place].isDown && nodes[place].core.hasOutput {
      print("> \(nodes[place].core.id) handling Ready\n")
      indented { $0.processReady(place) }
      hasWorked = true
    }
    for place in places {
      let id = nodes[place].core.id
      guard inFlight.contains(where: { $0.to == id }) else { continue }
      print("> \(id) receiving messages\n")
      indented { _ = $0.deliver(to: id, isDropped: false) }
      hasWorked = true
    }
    return hasWorked
  }

  /// `send-snapshot 1 3`: sends member 1's newest state to member 3, although its core has not
  /// asked.
  mutating func sendSnapshot(_ command: Command) throws(TranscriptError) {
    let places = try places(command)
    guard places.count == 2 else { throw command.complaint("needs two nodes") }
    let sender = nodes[places[0]]
    let message = Message(
      from: sender.core.id, to: nodes[places[1]].core.id,
      .snapshot(sender.core.term, sender.disk.applied))
    inFlight.append(message)
    print(message.transcriptText)
  }
}
