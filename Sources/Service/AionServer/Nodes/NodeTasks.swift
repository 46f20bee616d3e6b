import AionCluster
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
  /// Runs one maintenance pass over each database that has shards.
  private func maintain() async {
    let leading: Leading
    do throws(ClusterError) { leading = try switchboard.leading() } catch { return }
    await watch.standbys?.read(in: leading.plane.snapshot())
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
