import AionCluster
import AionModel
import AionNode
import AionRPC
import AionRaft
import AionServer
import ClusterRig
import Foundation
import Logging
import ServerSupport
import Testing

@Suite("What a replica says of its health")
struct MemberHealthTests {
  /// Member 1 of three. It is connected to the others and follows member 2.
  private let healthy: MemberHealth

  init() async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let server = try await MemberServer.start(
      ServerConfiguration(
        directory: folder, name: "a", listen: Address(host: "127.0.0.1", port: 0)),
      logger: Logger(label: "test") { label in
        LineLogHandler(label: label, logLevel: .critical, format: .text) { _ in }
      })
    var status = server.member.status()
    await server.close()
    status.membership = Membership(voters: [1, 2, 3])
    (status.role, status.leader, status.isIntroduced) = (.follower, 2, true)
    status.storage.appliedIndex = 10
    status.storage.committedIndex = 10
    var health = MemberHealth(
      status, identity: PeerIdentity(replica: 1, name: "a", address: "ha:1"))
    health.peers = [
      PeerIdentity(replica: 2, name: "b", address: "hb:1"),
      PeerIdentity(replica: 3, name: "c", address: "hc:1"),
    ]
    health.standings = [2, 3].map { PeerStanding(replica: $0, isConnected: true) }
    healthy = health
  }

  @Test("A lone member that has stepped down for a full disk names the disk first")
  func fullAndAlone() {
    let found = problems {
      $0.status.membership = Membership(voters: [1])
      $0.status.leader = nil
      $0.status.storage.health = .diskFull
    }
    #expect(found.kinds == [.diskFull, .noLeader])
  }

  @Test("A new member without room blames its disk, and not the network")
  func fullAndEmpty() {
    let found = problems {
      $0.status.membership = Membership(voters: [])
      $0.status.storage.disk = DiskUsage(used: .mebibytes(9), free: .zero)
    }
    #expect(found.text == "its disk is full, so it cannot store its group's state")
  }

  private func problems(
    _ change: (inout MemberHealth) -> Void
  ) -> (kinds: [MemberProblem.Kind], text: String) {
    var health = healthy
    change(&health)
    return (health.problems.map(\.kind), health.problems.first?.text ?? "")
  }

  @Test("Slow disks and links are problems, and the member stays ready")
  func slow() {
    var health = healthy
    health.slowness = Slowness(sync: .milliseconds(700), roundTrip: .seconds(3))
    #expect(health.problems.map(\.kind) == [.slowDisks, .slowLinks])
    #expect(health.problems.first?.text.hasPrefix("slow disks: each fsync takes 700 ms") == true)
    #expect(health.unreadiness == nil)
  }

  @Test("One that follows and has applied everything has no problem")
  func well() {
    #expect(problems { _ in }.kinds.isEmpty)
    #expect(healthy.unreadiness == nil)
  }

  @Test("One that has applied all it knows of is not ready before its leader has confirmed that")
  func justStarted() {
    var health = healthy
    health.hasCaughtUp = false
    #expect(health.unreadiness?.contains("has not caught up") == true)
  }

  @Test("A learner has no problem, and is not ready: a rolling restart waits until it votes")
  func learner() {
    var health = healthy
    health.status.membership = Membership(voters: [2, 3], learners: [1])
    #expect(health.problems.isEmpty && health.unreadiness?.contains("learner") == true)
    health.status.leader = nil
    #expect(health.unreadiness == "it knows no leader")
  }

  @Test("A learner that lags is not promoted, whether or not the leader's disk hangs")
  func promotion() throws {
    var status = healthy.status
    #expect(try status.checkPromotion(of: 4), "the leader decides")
    status.role = .leader
    status.membership = Membership(voters: [1, 2, 3], learners: [4])
    #expect(try !status.checkPromotion(of: 3))
    #expect(throws: ClusterError.self) { try status.checkPromotion(of: 4) }
    status.role = .follower
    status.ownStall = .seconds(3)
    #expect(throws: ClusterError.notLeader(leader: nil, address: nil)) {
      try status.checkPromotion(of: 4)
    }
  }

  @Test("Without a leader it names the members that are not reached, and why")
  func noLeader() {
    let (kinds, text) = problems { health in
      health.status.leader = nil
      health.standings[1] = PeerStanding(
        replica: 3, isConnected: false, lastEnd: .network("connection refused"))
    }
    #expect(kinds == [.noLeader])
    #expect(text == "it knows no leader; not reached: c at hc:1 (connection refused)")
    #expect(problems { $0.status.leader = nil }.text == "it knows no leader")
  }

  @Test("Without a leader a voter that is silent is missing, although its connection is open")
  func silent() {
    let levels = [MemberLevel(replica: 2, level: .first), MemberLevel(replica: 3, level: nil)]
    let (kinds, text) = problems { health in
      health.status.leader = nil
      health.status.memberLevels = levels
    }
    #expect(kinds == [.noLeader])
    #expect(text.contains("not reached: c at hc:1 (silent: it hangs, or follows a leader"))
    let learner = problems { health in
      health.status.leader = nil
      health.status.memberLevels = levels
      health.status.membership = Membership(voters: [2, 3], learners: [1])
    }
    #expect(learner.text == "it knows no leader", "nobody asks it for its vote")
  }

  @Test("A founder that waits names those that it has not met, and says when their lists differ")
  func founding() {
    let (kinds, text) = problems { health in
      (health.status.isIntroduced, health.status.leader) = (false, nil)
      health.standings[1] = PeerStanding(
        replica: 3, isConnected: false, lastEnd: .network("connection refused"))
    }
    #expect(kinds == [.notIntroduced])
    #expect(
      text == "not all founders have met it yet; not reached: c at hc:1 (connection refused)")
    let other = problems { health in
      (health.status.isIntroduced, health.status.leader) = (false, nil)
      health.standings[1] = PeerStanding(
        replica: 3, isConnected: false, lastEnd: .refused(.cluster(asked: 1, found: 2)))
    }
    #expect(other.text.contains("--initial-cluster must be the same on all founders"))
    #expect(other.text.contains("--join hc:1"))
  }

  @Test("One that was removed says so, while it still remembers a leader and after a restart")
  func removed() {
    let (kinds, text) = problems { health in
      health.status.membership = Membership(voters: [2, 3])
      health.wasRemoved = true
    }
    #expect(kinds.first == .notAMember && text.contains("was removed from its group"))
    let whileDown = problems { health in
      health.wasRemoved = true
      health.status.leader = nil
    }
    #expect(whileDown.kinds == [.notAMember], "its log does not say so yet")
    let restarted = problems { health in
      health.status.membership = Membership(voters: [2, 3])
      health.status.leader = nil
    }
    #expect(restarted.kinds == [.notAMember])
    #expect(restarted.text.contains("b at hb:1, c at hc:1"))
  }

  @Test("A member that runs twice is named with both places, for as long as that is noticed")
  func twins() {
    let twins = ReplicaTwins(replica: 3, address: "hc:1", refused: "hd:1")
    var health = healthy
    health.twins = [twins]
    #expect(
      health.problem(of: 3) == "it runs twice, at hc:1 and at hd:1; stop one of the two")
    #expect(health.problem(of: 2) == nil)
    var record = TwinRecord()
    let now = ContinuousClock.now
    let isNews = [0, 2].map { record.note(twins, at: now + .seconds($0)) }
    #expect(isNews == [true, false])
    #expect(record.current(at: now + .seconds(62)) == [twins])
    #expect(record.current(at: now + .seconds(63)).isEmpty)
    let isNewsAgain = record.note(twins, at: now + .seconds(63))
    #expect(isNewsAgain)
  }

  @Test("One that joins and hears a leader is not taken for one that was removed")
  func joining() {
    #expect(problems { $0.status.membership = Membership(voters: [2, 3]) }.kinds.isEmpty)
    let empty = problems { $0.status.membership = Membership() }
    #expect(empty.kinds == [.empty] && empty.text.hasSuffix("must reach it at ha:1"))
    let placeless = problems { health in
      (health.status.membership, health.identity.address) = (Membership(), "")
    }
    #expect(placeless.text.contains("; --advertise must say"))
  }

  @Test("A member whose address is not known is a problem, and the option that helps is named")
  func missingAddress() {
    var health = healthy
    health.peers = [PeerIdentity(replica: 2, name: "b", address: "")]
    #expect(health.problem(of: 2)?.contains("start that member again with --advertise") == true)
    #expect(health.problem(of: 3)?.contains("start that member again with --join") == true)
    let peers = health.peers
    let joined = problems { ($0.peers, $0.status.membership) = (peers, Membership()) }
    #expect(joined.kinds == [.empty])
    #expect(joined.text.hasPrefix("it cannot answer its leader, b (member 2): its address is not"))
    let leaderless = problems { health in
      (health.peers, health.status.leader, health.standings) = (peers, nil, [])
    }
    #expect(leaderless.kinds == [.noLeader])
    #expect(leaderless.text.contains("member 3 (its address is not known; start this process"))
  }

  @Test("One that recovers does not count, and a majority that does cannot be repaired")
  func recovering() {
    let (kinds, text) = problems { $0.status.storage.recovery = "a torn segment" }
    #expect(kinds == [.recovering])
    #expect(text.contains("a torn segment") && !text.contains("too many"))
    let majority = problems { health in
      health.status.storage.recovery = "a torn segment"
      health.status.recoveringMembers = [3]
      health.status.leader = nil
    }
    #expect(majority.kinds == [.recovering, .noLeader])
    #expect(majority.text.contains("2 of 3 voters have lost data, a, c at hc:1"))
    let seen = problems { health in
      health.status.recoveringMembers = [2, 3]
      health.status.leader = nil
    }
    #expect(seen.kinds == [.noLeader])
    #expect(seen.text.contains("2 of 3 voters have lost data, b at hb:1, c at hc:1"))
  }

  @Test("One that lags says how far it is, or that it does not get on")
  func lagging() {
    let behind = problems { $0.status.storage.committedIndex = 12 }
    #expect(behind.kinds == [.behind] && behind.text == "it has applied 10 of 12")
    let stuck = problems { $0.unconfirmed = .seconds(7) }
    #expect(stuck.kinds == [.cutOff] && stuck.text.hasPrefix("for 7 s "))
  }

  @Test("One whose disk hangs names no leader, and says for how long it has done nothing")
  func stalled() {
    var health = healthy
    health.status.note(silence: .seconds(2), limit: .seconds(2))
    #expect(health.status.leader == 2 && health.problems.isEmpty)
    health.status.role = .leader
    health.status.note(silence: .seconds(3), limit: .seconds(2))
    #expect(health.status.leader == nil && health.status.role == .follower)
    #expect(health.problems.map(\.kind) == [.cutOff])
    #expect(health.problems.first?.text.hasPrefix("for 3 s it has handled no message") == true)
  }

  @Test("A disk that is full keeps no readers away, a fault does")
  func storage() {
    let full = problems { $0.status.storage.health = .diskFull }
    #expect(full.kinds == [.diskFull] && !full.kinds[0].keepsClientsAway)
    let failed = problems { health in
      health.fault = .noThread
      health.status.leader = nil
      health.status.storage.health = .readOnly(reason: "no thread")
    }
    #expect(failed.kinds == [.failed] && failed.kinds[0].keepsClientsAway)
  }

  @Test("A leader says of each member what is wrong with it")
  func members() {
    var health = healthy
    for member in 1...3 as ClosedRange<UInt64> {
      #expect(health.problem(of: ReplicaID(member)) == nil)
    }
    health.status.stalls = [2: .seconds(9), 3: .seconds(12)]
    #expect(health.problem(of: 2) == nil, "it may be catching up")
    #expect(health.problem(of: 3) == "it lacks entries, and has received none for 12 s")
    health.status.recoveringMembers = [3]
    #expect(health.problem(of: 3)?.contains("lost data") == true)
  }

  @Test("Between a check of the quorum and the next heartbeat, a leader misses no member")
  func answers() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let server = try await members.start("a", at: try members.addresses()[0])
    try await keepLooking(for: "the leader's view of itself") {
      !server.member.status().progress.isEmpty
    }
    var known = server.member.status().progress[0]
    await server.close()
    var health = healthy
    #expect(health.answers(3) == nil, "a follower does not know")
    (known.replica, known.isActive) = (3, false)
    health.status.progress = [known]
    health.status.memberLevels = [MemberLevel(replica: 3, level: .first)]
    #expect(health.answers(3) == true && health.problem(of: 3) == nil)
    health.status.memberLevels = [MemberLevel(replica: 3, level: nil)]
    #expect(health.answers(3) == false && health.problem(of: 3) == "it does not answer")
  }

  @Test("A restart is asked for only where it may help")
  func restart() {
    #expect(NodeFault.noThread.mayPassWithRestart)
    #expect(NodeFault.log(.diskFull(path: "x")).mayPassWithRestart)
    #expect(!NodeFault.otherNode(found: "a", expected: "b").mayPassWithRestart)
  }
}
