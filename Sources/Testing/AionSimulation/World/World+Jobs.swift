import AionLog
import AionModel
import AionNode
import AionRaft

// The work that a real member leaves to other threads.

extension World {
  func startJobs(
    _ requested: [BackgroundWork<Watched<Machine>>], _ replica: SimulatedMember<Machine>,
    _ process: MemberProcess<Machine>
  ) {
    for work in requested { start(work, replica, process) }
    if let preparation = process.node.nextSegmentPreparation() {
      start(preparation, replica, process)
    }
    if let reading = process.node.nextSnapshotReading() { start(reading, replica, process) }
    if let reading = process.node.nextLogReading() { start(reading, replica, process) }
  }

  func end(_ job: MemberProcess<Machine>.Job, _ process: MemberProcess<Machine>) {
    switch process.jobs.removeValue(forKey: job) {
    case .snapshot(let outcome): process.node.snapshotEnded(outcome, effects: &process.effects)
    case .segment(let segment): process.node.adopt(segment)
    case .reading(let read): process.node.snapshotRead(read, effects: &process.effects)
    case .logReading(let read): process.node.logRead(read, effects: &process.effects)
    case nil: break
    }
  }

  /// Writes a snapshot, as another thread would while the member continues.
  private func start(
    _ work: BackgroundWork<Watched<Machine>>, _ replica: SimulatedMember<Machine>,
    _ process: MemberProcess<Machine>
  ) {
    guard case .snapshot(let view, let metadata) = work else { return }
    replica.disk.begin(at: now)
    let store = process.node.snapshots
    let wall = replica.clock.wallTime(at: now)
    let outcome = Result { () throws(LogFault) in
      try Watched<Machine>.write(view, metadata, to: store, now: wall)
      return metadata
    }
    say("member \(replica.id) writes a snapshot to \(metadata.position)")
    coverage.note(.snapshotWritten, if: (try? outcome.get()) != nil)
    coverage.note(.snapshotFailed, if: (try? outcome.get()) == nil)
    begin(.snapshot, .snapshot(outcome), replica, process)
  }

  private func start(
    _ preparation: SegmentPreparation<SimulatedDirectory>, _ replica: SimulatedMember<Machine>,
    _ process: MemberProcess<Machine>
  ) {
    replica.disk.begin(at: now)
    begin(.segment, .segment(try? preparation.run()), replica, process)
  }

  private func start(
    _ reading: SnapshotReading<SimulatedDirectory, Watched<Machine>>,
    _ replica: SimulatedMember<Machine>, _ process: MemberProcess<Machine>
  ) {
    replica.disk.begin(at: now)
    begin(.reading, .reading(reading.run()), replica, process)
  }

  private func start(
    _ reading: LogReading<SimulatedDirectory>, _ replica: SimulatedMember<Machine>,
    _ process: MemberProcess<Machine>
  ) {
    replica.disk.begin(at: now)
    let read = reading.run()
    say("member \(replica.id) reads its entries from \(read.entries.first) to \(read.entries.last)")
    coverage.note(.entriesRead, if: !read.entries.isEmpty)
    begin(.logReading, .logReading(read), replica, process)
  }

  private func begin(
    _ job: MemberProcess<Machine>.Job, _ work: MemberProcess<Machine>.Work,
    _ replica: SimulatedMember<Machine>,
    _ process: MemberProcess<Machine>
  ) {
    process.jobs[job] = work
    let end = max(replica.disk.time, now + .microseconds(1))
    queue.add(.ended(replica.id, process: process.number, job), at: end)
  }
}
