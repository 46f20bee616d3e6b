import AionModel
import AionRaft
import Testing

/// Members 1, 2, 3, … and the messages between them, which are delivered in order unless a test
/// says otherwise.
struct TestGroup {
  var replicas: [Replica]
  var inFlight: [Message] = []
  /// Members that receive and send nothing.
  var isolated: Set<ReplicaID> = []
  /// The refusals of messages, in order.
  var refusals: [RaftRefusal] = []

  init(
    voters: Int, learners: Int = 0, nonMembers: Int = 0, options: RaftOptions = .plain
  ) throws {
    let ids = (1...UInt64(voters + learners + nonMembers)).map { ReplicaID($0) }
    let members = Membership(
      voters: Array(ids.prefix(voters)), learners: Array(ids.dropFirst(voters).prefix(learners)))
    replicas = try ids.enumerated().map { place, id in
      let isMember = place < voters + learners
      return try Replica(
        id, members: isMember ? members : Membership(), options: options, seed: id.rawValue)
    }
  }

  /// A group that has elected member 1.
  static func led(
    voters: Int, learners: Int = 0, nonMembers: Int = 0, options: RaftOptions = .plain
  ) throws -> TestGroup {
    var group = try TestGroup(
      voters: voters, learners: learners, nonMembers: nonMembers, options: options)
    try group.elect(1)
    return group
  }

  subscript(id: ReplicaID) -> Replica {
    get { replicas[Int(id.rawValue) - 1] }
    set { replicas[Int(id.rawValue) - 1] = newValue }
  }

  /// Completes a member's outputs, and sends its messages.
  mutating func flush(_ id: ReplicaID) {
    let before = self[id].disk.snapshot
    inFlight += self[id].settle()
    let installed = self[id].disk.snapshot
    if installed != before { installState(of: installed.position.index, on: id) }
  }

  /// Copies the state of a snapshot from a member that has applied as much. The message has only
  /// the metadata.
  private mutating func installState(of index: LogIndex, on id: ReplicaID) {
    let source = replicas.first { $0.id != id && $0.core.applied >= index }
    let state = source?.appliedEntries.filter { $0.index <= index } ?? []
    self[id].appliedEntries = state + self[id].appliedEntries.filter { $0.index > index }
  }

  /// Passes the waiting messages to a member, without completing its outputs.
  mutating func deliver(to id: ReplicaID, where isWanted: (Message) -> Bool = { _ in true }) {
    let due = inFlight.filter { $0.to == id && isWanted($0) }
    inFlight.removeAll { $0.to == id && isWanted($0) }
    for message in due { hand(message) }
  }

  mutating func hand(_ message: Message) {
    guard !isolated.contains(message.from), !isolated.contains(message.to),
      message.to.rawValue <= UInt64(replicas.count)
    else { return }
    do throws(RaftRefusal) {
      try self[message.to].core.step(.message(message))
    } catch {
      refusals.append(error)
    }
    self[message.to].core.checkInvariants()
  }

  mutating func drop(where isUnwanted: (Message) -> Bool = { _ in true }) {
    inFlight.removeAll(where: isUnwanted)
  }

  /// Completes and delivers everything, until nothing is left.
  mutating func settle() {
    var rounds = 0
    repeat {
      for replica in replicas { flush(replica.id) }
      let due = inFlight
      inFlight = []
      for message in due { hand(message) }
      rounds += 1
    } while rounds < 1_000 && (!inFlight.isEmpty || replicas.contains { $0.core.hasOutput })
    #expect(rounds < 1_000, "the group does not settle")
  }

  mutating func step(_ id: ReplicaID, _ input: Input) throws {
    try self[id].core.step(input)
    self[id].core.checkInvariants()
  }

  mutating func tick(_ id: ReplicaID, _ count: Int = 1) throws {
    for _ in 0..<count { try step(id, .tick) }
  }

  mutating func elect(_ id: ReplicaID) throws {
    try step(id, .campaign)
    settle()
    #expect(self[id].core.roleName == .leader)
  }

  @discardableResult
  mutating func propose(_ id: ReplicaID, _ texts: String...) throws -> Acceptance {
    try self[id].core.propose(texts.map { .text($0) })
  }

  mutating func change(
    _ id: ReplicaID, _ steps: ConfigurationChange.Step...,
    transition: ConfigurationChange.Transition = .automatic
  ) throws {
    try step(
      id, .proposeConfiguration(ConfigurationChange(transition: transition, steps: steps)))
  }

  /// The leader's progress of a member.
  func member(_ id: ReplicaID, by leader: ReplicaID) throws -> RaftStatus.Member {
    try #require(self[leader].core.status.members.first { $0.replica == id })
  }

  /// The terms of a member's entries, in the order of the log.
  func terms(_ id: ReplicaID) -> [Term] {
    let core = self[id].core
    return core.entries(core.firstIndex..<core.lastPosition.index.next).map(\.term)
  }
}

extension RaftOptions {
  /// Options without PreVote and CheckQuorum, and with one fixed election timeout.
  static var plain: RaftOptions {
    var options = RaftOptions()
    options.preVote = false
    options.checkQuorum = false
    options.electionTicks = 10
    options.electionJitterTicks = 1
    return options
  }

  static var careful: RaftOptions {
    var options = plain
    options.preVote = true
    options.checkQuorum = true
    return options
  }
}

extension Message {
  var isVoteReply: Bool {
    if case .voteReply = body { return true }
    return false
  }

  var isAppend: Bool {
    if case .append = body { return true }
    return false
  }

  var appendedEntries: [Entry] {
    if case .append(_, _, let entries, _) = body { return entries }
    return []
  }
}
