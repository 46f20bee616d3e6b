import AionCatalog
import AionCluster
import AionLeadership
import AionModel
import AionRPC
import Logging

/// The periodic tasks of a leader: watching nodes and maintaining shards.
struct NodeTasks {
  let switchboard: Switchboard
  let watch: NodeWatch
  let lookInterval: Duration
  /// Nil for no periodic maintenance.
  let maintenanceInterval: Duration?
  let logger: Logger

  /// Runs until the task is cancelled.
  func run() async {
    await withTaskGroup(of: Void.self) { group in
      group.addTask { await each(lookInterval) { await look() } }
      group.addTask { await each(Elector.reviewInterval) { await followHostedShards() } }
      group.addTask { await each(Elector.reviewInterval) { watch.steps.continuation.yield() } }
      group.addTask {
        for await _ in watch.steps.stream { try? await watch.step(under: switchboard.leading()) }
      }
      if let maintenanceInterval {
        group.addTask { await each(maintenanceInterval) { watch.notifyChange() } }
        group.addTask { for await _ in watch.changes { await maintain() } }
      }
    }
  }

  private func each(_ interval: Duration, _ body: () async -> Void) async {
    while !Task.isCancelled {
      try? await Task.sleep(for: interval)
      if !Task.isCancelled { await body() }
    }
  }

  /// Shows the elector each change at once, for as long as this process leads a cluster with hosts.
  private func followHostedShards() async {
    guard let leading = try? switchboard.leading() else { return }
    var state = leading.plane.snapshot()
    while !state.hostRecords.isEmpty, (try? watch.withElector(of: leading) { _ in }) != nil,
      let next = try? await leading.plane.snapshot(atLeast: state.applied.next)
    {
      state = next
    }
  }

  private func look() async {
    do throws(ClusterError) {
      try await watch.look(under: switchboard.leading())
    } catch {
      watch.forget()
      await watch.standbys?.rest()
    }
  }
}

// MARK: - Maintenance

extension NodeTasks {
  /// Makes the PostgreSQL primary the leader of its reported shards. Its timeline is the term.
  private func followPrimary(under leading: Leading) async {
    guard let primary = watch.standbys?.primary else { return }
    let steps = leading.plane.snapshot().steps(
      followingPrimary: primary.node, term: primary.timeline)
    // The next pass takes the rest, and repeats an entry that has failed.
    guard !steps.isEmpty else { return }
    _ = try? await leading.plane.propose(CommandBatch(Array(steps.prefix(Limits.commandsPerBatch))))
  }

  /// Runs one maintenance pass over each database that has shards.
  private func maintain() async {
    let leading: Leading
    do throws(ClusterError) { leading = try switchboard.leading() } catch { return }
    await watch.standbys?.read(in: leading.plane.snapshot())
    await followPrimary(under: leading)
    if leading.plane.snapshot().awaitsConfirmation {
      logger.warning(
        "no shard is granted", metadata: ["reason": "\(Refusals.unconfirmed(()).message)"])
    }
    guard watch.maintenanceOff == nil else { return }
    let databases = Set(leading.plane.snapshot().shards().map(\.key.database)).sorted()
    for database in databases where !leading.isOver && !Task.isCancelled {
      do throws(ClusterError) {
        try await watch.maintain(
          MaintenanceRequest(database: database, isDryRun: false), under: leading)
      } catch {
        watch.meters.failedPasses.add()
        logger.warning(
          "a maintenance pass failed",
          metadata: ["database": "\(database)", "reason": "\(error.message)"])
      }
    }
  }
}
