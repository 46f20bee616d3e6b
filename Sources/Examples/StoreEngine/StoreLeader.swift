import AionLeadership
import AionModel

/// What only the leader of a shard has.
struct StoreLeader: Sendable {
  private struct Follower {
    let replica: ShardReplica
    /// The offset after which to send entries; nil: the whole copy.
    var next: UInt64?
    /// The offset up to which it has this leader's log on disk.
    var match: UInt64 = 0
    /// The number of the newest message that it has answered.
    var answered: UInt64 = 0
    /// The message on its way, and the ticks since.
    var waiting: (number: UInt64, ticks: Int)?
    /// Whether it has answered an earlier message since, and so is only far away.
    var isLate = false
    /// The ticks after which that counts as lost. They double, so that a slow node is not flooded.
    var patience = 2
  }

  let epoch: PlacementEpoch
  /// The offset of its first entry.
  let first: UInt64
  /// The requests of the writes that are not acknowledged yet, by offset.
  var writes: [UInt64: UInt64]
  /// Reads that wait until a majority has answered a message after `number`.
  private var reads: [(key: String, request: UInt64, number: UInt64)]
  private var followers: [Follower] = []
  /// Of its newest message.
  private(set) var number: UInt64

  /// - Parameter earlier: The same process in an earlier epoch, with no other leader between.
  init(epoch: PlacementEpoch, first: UInt64, number: UInt64, after earlier: StoreLeader?) {
    (self.epoch, self.first, self.number) = (epoch, first, earlier?.number ?? number)
    (writes, reads) = (earlier?.writes ?? [:], earlier?.reads ?? [])
  }

  /// How far each follower has this leader's log.
  var positions: [NodeID: ReplicaPosition] {
    // A node that has lost its copy is there twice; its new replica comes last.
    Dictionary(followers.map { ($0.replica.node, ReplicaPosition(epoch: epoch, offset: $0.match)) })
    { $1 }
  }

  /// Whether `advance` or `tick` may have something to do.
  func isBusy(with copy: ShardCopy) -> Bool {
    !reads.isEmpty || followers.contains { $0.match < copy.last.offset }
  }

  mutating func follow(
    _ assignment: ShardAssignment, from last: UInt64, _ effects: inout StoreEffects
  ) {
    let others = (assignment.voters + assignment.learners).filter { $0 != assignment.replica }
    followers = others.map { replica in
      followers.first { $0.replica == replica } ?? Follower(replica: replica, next: last)
    }
    for place in followers.indices { followers[place].patience = 2 }
    reads.removeAll { read in
      let stays =
        assignment.duty == .lead
        && assignment.range.contains(Array(read.key.utf8), by: assignment.routing)
      if !stays { effects.replies.append((read.request, .notLeader)) }
      return !stays
    }
  }

  func giveUp(_ effects: inout StoreEffects) {
    effects.replies += writes.sorted(by: <).map { ($0.value, .unknown) }
    effects.replies += reads.map { ($0.request, .notLeader) }
  }

  mutating func confirm(readOf key: String, as request: UInt64) {
    reads.append((key, request, number))
  }

  mutating func note(
    _ message: PeerMessage, last: ReplicaPosition, applied: ReplicaPosition, in copy: ShardCopy
  ) {
    guard let place = followers.firstIndex(where: { $0.replica == message.from }),
      message.number > followers[place].answered
    else { return }
    followers[place].answered = message.number
    followers[place].isLate = true
    if followers[place].waiting?.number ?? 0 <= message.number {
      followers[place].waiting = nil
      followers[place].patience = 2
    }
    if copy.contains(last) { followers[place].match = max(followers[place].match, last.offset) }
    followers[place].next = [last, applied].first(where: copy.contains)?.offset
  }

  /// Has each follower say once more that it has the last entry.
  mutating func askAgain(for last: UInt64) {
    for place in followers.indices where followers[place].match == last {
      followers[place].match -= 1
    }
  }

  /// A message that has had no answer for too long is replaced by a short one.
  ///
  /// - Returns: Whether there is something to send.
  mutating func tick(at last: UInt64) -> Bool {
    var isDue = false
    for place in followers.indices {
      followers[place].waiting?.ticks += 1
      guard followers[place].waiting?.ticks ?? 0 >= followers[place].patience else { continue }
      followers[place].waiting = nil
      if !followers[place].isLate { followers[place].next = last }
      followers[place].patience = min(followers[place].patience * 2, 16)
      isDue = true
    }
    return isDue
  }

  /// Acknowledges what a majority has, and sends what the followers lack.
  mutating func advance(
    _ copy: inout ShardCopy, under assignment: ShardAssignment, _ effects: inout StoreEffects
  ) {
    // Promises 1 and 4: entries of earlier epochs count only with one of this epoch.
    let stored = majority(of: assignment, own: copy.last.offset, \.match)
    if stored >= first {
      copy.apply(through: stored) { offset, value in
        guard let request = writes.removeValue(forKey: offset) else { return }
        effects.replies.append((request, .value(value)))
      }
    }
    let confirmed = majority(of: assignment, own: .max, \.answered)
    while let read = reads.first, read.number < confirmed, copy.applied >= first {
      effects.replies.append((reads.removeFirst().request, .value(copy.rows[read.key])))
    }
    for place in followers.indices {
      let follower = followers[place]
      let isNeeded = reads.last.map { $0.number >= follower.answered } ?? false
      guard follower.waiting == nil, isNeeded || follower.match < copy.last.offset,
        let address = assignment.addresses[follower.replica.node]
      else { continue }
      number += 1
      followers[place].waiting = (number, 0)
      followers[place].isLate = false
      var body = PeerMessage.Body.copy(copy)
      if let after = follower.next.flatMap(copy.position) {
        let entries = Array(copy.entries(after: after.offset))
        body = .append(after: after, entries, acknowledged: copy.applied)
      }
      let message = PeerMessage(
        shard: assignment.shard, from: assignment.replica, to: follower.replica, epoch: epoch,
        number: number, body: body)
      effects.messages.append((address, message))
    }
  }

  /// The highest value that a majority of the voters has reached, and of the next voters.
  private func majority(
    of assignment: ShardAssignment, own: UInt64, _ value: (Follower) -> UInt64
  ) -> UInt64 {
    func reached(by voters: [ShardReplica]) -> UInt64 {
      let values = voters.map { voter in
        voter == assignment.replica ? own : followers.first { $0.replica == voter }.map(value) ?? 0
      }
      return values.isEmpty ? .max : values.sorted(by: >)[values.count / 2]
    }
    return min(reached(by: assignment.voters), reached(by: assignment.nextVoters))
  }
}
