import AionModel
import AionRPC
import AionServer

/// Faults of disks and wall clocks.
extension FaultInjector {
  mutating func fillDisk(of victim: Victim) async throws(RigFailure) -> String {
    let room = Int.random(in: 0...65_536, using: &generator)
    try await meet("a full disk", victim, \.refusedWrites) { () throws(RigFailure) in
      try rig.setDisk(of: victim.number, to: .full(after: room))
    }
    try await resumeWrites(without: victim)
    try expect(
      await rig.answersLocalRead(victim.number), "n\(victim.number) answers no local read")
    await linger()
    try rig.setDisk(of: victim.number, to: .sound)
    return "filled the disk of \(victim)"
  }

  mutating func stallDisk(of victim: Victim) async throws(RigFailure) -> String {
    try await meet("a stalled disk", victim, \.stalledCalls) { () throws(RigFailure) in
      try rig.setDisk(of: victim.number, to: .stalled)
    }
    try await resumeWrites(without: victim)
    await linger()
    try rig.setDisk(of: victim.number, to: .sound)
    return "stalled the disk of \(victim)"
  }

  mutating func failSyncs(of victim: Victim) async throws(RigFailure) -> String {
    try await meet("a failing sync", victim, \.failedSyncs) { () throws(RigFailure) in
      try rig.setDisk(of: victim.number, to: .failingSyncs)
    }
    try await rig.wait("n\(victim.number) says that its disk failed") { pages in
      pages[victim.number]?.health.hasPrefix("read only") == true
    }
    let page = try await rig.answeredPage("/healthz", of: victim.number)
    try expect(page.status == 503, "n\(victim.number) is healthy though it cannot write")
    try await resumeWrites(without: victim)
    try rig.setDisk(of: victim.number, to: .sound)
    try rig.restart(victim.number)
    return "failed a sync of \(victim)"
  }

  /// A jump of the wall clock changes no leader. On a busy machine an election may coincide with
  /// one, but not with each.
  mutating func shiftClock(of victim: Victim) async throws(RigFailure) -> String {
    let seconds = Int.random(in: 1...86_400, using: &generator)
    // A certificate is not valid before its creation.
    let isAhead = rig.hasCertificates || Bool.random(using: &generator)
    let jump = "\(seconds) s \(isAhead ? "ahead" : "back")"
    // The same jump each time: a fault of the product may need this direction or distance.
    for _ in 0..<5 {
      let before = try await leadership()
      try await shiftClock(of: victim, ahead: .seconds(isAhead ? seconds : -seconds))
      if try await leadership() == before {
        return "set the clock of \(victim) \(jump) for a while"
      }
    }
    throw .unexpected(
      "another member leads, or in another term, after each jump of a clock \(jump)")
  }

  /// Sets a clock ahead or back for a while.
  private mutating func shiftClock(
    of victim: Victim, ahead shift: Duration
  ) async throws(RigFailure) {
    try await meet("a clock that is off", victim, \.shiftedReadings) { () throws(RigFailure) in
      try rig.setClock(of: victim.number, ahead: shift)
    }
    try await recorder.wait(forWrites: 100)
    await linger()
    try rig.setClock(of: victim.number, ahead: .zero)
    try await recorder.wait(forWrites: 100)
  }

  /// Injects a fault, and waits until the process has met it.
  private func meet(
    _ what: String, _ victim: Victim, _ count: KeyPath<HostileEncounters, Int64>,
    begin: () throws(RigFailure) -> Void
  ) async throws(RigFailure) {
    // Read before the fault begins: a process that stalls meets it only once.
    let before = try rig.encounters(of: victim.number)[keyPath: count]
    try begin()
    let deadline = ContinuousClock.now + rig.timeout
    while try rig.encounters(of: victim.number)[keyPath: count] == before {
      guard ContinuousClock.now < deadline, !Task.isCancelled else {
        throw .impatient("n\(victim.number) meets \(what)", seen: "that it does not")
      }
      try? await Task.sleep(for: .milliseconds(5))
    }
  }
}
