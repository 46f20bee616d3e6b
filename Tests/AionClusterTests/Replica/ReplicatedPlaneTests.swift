import AionCluster
import AionModel
import AionRaft
import Testing

@Suite("A member of a group with its thread")
struct ReplicatedPlaneTests {
  @Test("A linearizable read on any member includes every acknowledged write")
  func replicates() async throws {
    let group = try await ReplicaGroup.founded(3)
    for number in 0..<20 {
      try await group.write(number)
      for id in group.ids {
        let plane = try #require(group[id])
        let role = try await retrying {
          try await plane.role(named: "role-\(number)")
        }
        #expect(role != nil, "write \(number) on replica \(id)")
      }
    }
    #expect(Set(group.ids.map { group[$0]?.status().storage.clusterID }) == [7])
    await group.closeAll()
  }

  @Test("A member knows its group as soon as it is open, and counts each election that it wins")
  func opened() async throws {
    let group = ReplicaGroup()
    for _ in 0..<2 {
      let plane = try await group.open(1, .bootstrap([1]))
      #expect(plane.status().membership.voters == [1])
      #expect(plane.hasAlwaysBeenAlone)
      try await plane.confirmRead()
      #expect(plane.status().wonElections == 1)
      await group.close(1)
    }
  }

  @Test("A leader sends about 4 MiB to a follower before it waits for an acknowledgement")
  func window() async throws {
    let group = try await ReplicaGroup.founded(3)
    try await group.write(0)
    // A leader sends no more than one message to a follower that has acknowledged nothing yet.
    for id in group.ids { try await retrying { try await group[id]?.confirmRead() } }
    try await group.write(1)
    let leader = await group.leader().status().storage.replicaID
    group.isolate([leader == 1 ? 2 : 1])
    let hash = PasswordHash(String(repeating: "x", count: 1_000))
    let role = ClusterRoleDescriptor(name: "large", passwordHash: hash)
    let mebibyte = CommandBatch(Array(repeating: .upsertRole(role), count: 1_000))
    for _ in 0..<10 { try await retrying { try await group.leader().propose(mebibyte) } }
    #expect(group.lostCommands < .mebibytes(6))
    await group.closeAll()
  }

  @Test("Concurrent writes share log batches, and concurrent reads share rounds")
  func manyTasks() async throws {
    let group = try await ReplicaGroup.founded(3)
    try await withThrowingTaskGroup(of: Void.self) { tasks in
      for task in 0..<64 {
        tasks.addTask {
          for number in 0..<10 {
            try await group.write(task * 10 + number)
            let plane = await group.leader()
            let role = try await retrying {
              try await plane.role(named: "role-\(task * 10 + number)")
            }
            #expect(role != nil)
          }
        }
      }
      try await tasks.waitForAll()
    }
    let plane = await group.leader()
    #expect(plane.snapshot().roles().count == 640)
    #expect(plane.status().storage.syncedBatches < 640)
    await group.closeAll()
  }

  @Test("A follower refuses writes with the leader's name and address")
  func refuses() async throws {
    let group = try await ReplicaGroup.founded(3)
    try await group.write(0)
    var leader = await group.leader()
    if leader.identity.replica != 2 {
      try await retrying {
        try await group.leader().transferLeadership(to: 2)
      }
      leader = await group.leader(otherThan: leader.identity.replica)
    }
    #expect(leader.identity.replica == 2)
    let other = try #require(group[1])
    try await retrying { try await other.confirmRead() }
    await #expect(throws: ClusterError.notLeader(leader: "node-2", address: "b:2")) {
      try await other.upsertRole(ClusterRoleDescriptor(name: "ada"))
    }
    await group.closeAll()
  }

  @Test("A transfer fails if the leader steps down and the other voter does not lead")
  func failedTransfer() async throws {
    let group = try await ReplicaGroup.founded(3)
    try await group.write(0)
    let leader = await group.leader()
    let own = leader.identity.replica
    group.isolate([own])
    // While one caller waits, the other begins a transfer during which the leader steps down.
    await withTaskGroup { callers in
      for _ in 0..<2 {
        callers.addTask {
          while true {
            let error = await #expect(throws: ClusterError.self) {
              try await leader.transferLeadership(to: own == 1 ? 2 : 1)
            }
            guard error == .busy(.transferringLeadership) else { return }
          }
        }
      }
    }
    await group.closeAll()
  }

  @Test("A leader that closes answers its accepted writes and hands over; no write is lost")
  func leaves() async throws {
    let group = try await ReplicaGroup.founded(3)
    let old = await group.leader()
    try await group.write(0)
    let writers = (1...200).map { number in
      Task { try await old.upsertRole(ClusterRoleDescriptor(name: "role-\(number)")) }
    }
    await group.close(old.identity.replica)
    var acknowledged = [0]
    for (number, writer) in zip(1..., writers) {
      switch await writer.result {
      case .success: acknowledged.append(number)
      case .failure(let error):
        let error = try #require(error as? ClusterError)
        #expect(error == .closed || error.isPassing, "\(error)")
      }
    }
    let next = await group.leader(otherThan: old.identity.replica)
    // The leadership was transferred, and did not wait for a timeout.
    #expect(next.status().storage.term.rawValue <= old.status().storage.term.rawValue + 1)
    for number in acknowledged {
      let role = try await retrying {
        try await group.leader().role(named: "role-\(number)")
      }
      #expect(role != nil, "write \(number) is lost")
    }
    try await group.open(old.identity.replica, .join)
    try await group.write(300)
    await group.closeAll()
  }

  @Test("A leader that is cut off answers no read, and another member leads")
  func isolated() async throws {
    let group = try await ReplicaGroup.founded(3)
    try await group.write(0)
    let old = await group.leader()
    group.isolate([old.identity.replica])
    let stale = Task { try await old.confirmRead() }
    let next = await group.leader(otherThan: old.identity.replica)
    await #expect(throws: ClusterError.self) { try await stale.value }
    try await retrying {
      try await next.upsertRole(ClusterRoleDescriptor(name: "role-1"))
    }
    #expect(old.snapshot().role(named: "role-1") == nil)
    group.isolate([])
    let role = try await retrying {
      try await old.role(named: "role-1")
    }
    #expect(role != nil)
    await group.closeAll()
  }

  @Test("A new member starts from the leader's snapshot, and then votes")
  func joins() async throws {
    let group = try await ReplicaGroup.founded(1)
    for number in 0..<50 { try await group.write(number) }
    let leader = await group.leader()
    try await leader.compact()
    let joiner = try await group.open(leader.unusedReplicaID, .join)
    #expect(joiner.identity.replica == 2)
    let follower = Task {
      var changes = joiner.changes(from: 1).makeAsyncIterator()
      while try await changes.next() != nil {}
    }
    try await leader.changeMembership(ConfigurationChange(steps: [.addLearner(2)]))
    let membership = try await retrying {
      try await leader.changeMembership(ConfigurationChange(steps: [.addVoter(2)]))
    }
    #expect(membership.voters == [1, 2])
    try await retrying { try await joiner.confirmRead() }
    #expect(joiner.snapshot().roles().count == 50)
    #expect(joiner.status().installedSnapshots == 1)
    // Subscribers learn that changes are missing.
    switch await follower.result {
    case .success: Issue.record("the changes ended")
    case .failure(let error):
      guard case .compacted = error as? ClusterError else {
        Issue.record("\(error)")
        break
      }
    }
    await group.closeAll()
  }

  @Test("A page of changes has the applied index, also if nothing has changed")
  func pages() async throws {
    let group = try await ReplicaGroup.founded(1)
    try await group.write(0)
    let plane = await group.leader()
    let first = plane.snapshot().applied
    try await group.write(0)
    let page = try await plane.changePage(from: first.next)
    #expect(page.changes.isEmpty)
    #expect(page.through == plane.snapshot().applied)
    let later = Task { try await plane.changePage(from: page.through.next) }
    let reached = Task { try await plane.snapshot(atLeast: page.through.next) }
    try await group.write(1)
    #expect(try await later.value.changes.count == 1)
    #expect(try await reached.value.roles().count == 2)
    let never = Task { try await plane.snapshot(atLeast: 1_000_000) }
    await group.closeAll()
    await #expect(throws: ClusterError.closed) { try await never.value }
  }

  @Test("A member with a wiped disk has no vote under its old ID")
  func wiped() async throws {
    let group = try await ReplicaGroup.founded(3)
    try await group.write(0)
    let id = try #require(group.ids.last)
    await group.close(id)
    group.wipe(id)
    try await group.open(id, .bootstrap([1, 2, 3]))
    for number in 1..<20 { try await group.write(number) }
    #expect(group[id]?.status().storage.appliedIndex == .zero)
    #expect(group[id]?.status().isIntroduced == false)
    await group.closeAll()
  }
}

/// Repeats the call as long as another attempt may succeed.
@discardableResult
func retrying<Answer: Sendable>(
  _ body: () async throws -> Answer
) async throws -> Answer {
  while true {
    do {
      return try await body()
    } catch let error as ClusterError where error.isPassing || error.isNotYetIntroduced {}
  }
}

extension ClusterError {
  fileprivate var isNotYetIntroduced: Bool {
    if case .membershipRefused(let problem) = self {
      return switch problem {
      case .notIntroduced, .changeInProgress: true
      default: false
      }
    }
    return false
  }
}
