import AionModel
import AionOutput
import AionPlane
import AionRPC
import ArgumentParser

struct Maintenance: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "maintenance",
    abstract: "Repair shards and balance their leaders; pause or resume that.",
    discussion: """
      Shows what one maintenance pass would do, and why. With --apply the leader makes the pass, \
      and skips shards that have changed since they were planned; each step is printed when it is \
      done. The pass follows the stored policies and the leader's settings, even if the leader \
      makes no passes by itself. A new replica begins as a learner, and becomes a voter once its \
      node reports that it has caught up, or --caught-up says so.

      aionctl maintenance pause stops all promotions, repairs, removals and balancing in the \
      group, until aionctl maintenance resume. Meanwhile a pass only fails over, also with \
      --apply. For a database named pause, write PAUSE or its id.

      A pause is stored in the log, so it survives a change of the leader. Silent nodes are still \
      marked down, and manual changes still work. A running pass may have checked one log entry \
      just before a pause or a changed policy, so up to 256 plans can still take effect \
      afterwards.

      A pass by hand goes ahead of the queue of repairs, and --caught-up holds for that one pass. \
      If the only replica of a recorded shard that has the data is down or a learner, the shard \
      waits, and --caught-up accepts the loss. If the other replicas report no position above \
      zero, name the leader with aionctl shards lead.

      Exit code 5: the pass ended after some of its steps. Run it again.
      """)

  @Argument(
    help: "The database's name or id; or pause, or resume.")
  var database: String
  @Flag(help: "Make the pass.") var apply = false
  @Option(
    help: ArgumentHelp(
      """
      Count the replicas on this node as caught up: its learners may be promoted, and it is no \
      longer suspected of having lost data. If that is not true, writes may be lost. May be \
      repeated.
      """, valueName: "node"),
    completion: .nodes, transform: { try NodeID($0) })
  var caughtUp: [NodeID] = []
  @Flag(
    help: """
      Remove the learners that no shard needs, which shards list --problems shows. Without \
      --apply, do only that.
      """)
  var dropLearners = false
  @OptionGroup var connection: Connection

  private var isDryRun: Bool { !apply && !dropLearners }

  /// nil if the argument is a database.
  private var pauses: Bool? { ["pause": true, "resume": false][database] }

  func validate() throws {
    guard pauses == nil || (isDryRun && caughtUp.isEmpty) else {
      throw ValidationError("\(database) takes none of --apply, --caught-up and --drop-learners")
    }
    guard apply || !dropLearners || caughtUp.isEmpty else {
      throw ValidationError("--caught-up together with --drop-learners needs --apply")
    }
  }

  func run() async throws {
    if let pauses { return try await connection.run { try await $0.setMaintenancePaused(pauses) } }
    // A JSON array is of no use before its end.
    let isStreamed = !isDryRun && connection.printing.format == .table
    var done: [MaintenanceStep] = []
    let ending = try await connection.run { plane -> Result<[MaintenanceStep], ClusterError> in
      let request = request(for: try await id(on: plane))
      do throws(ClusterError) {
        let steps = try await plane.maintain(request) { steps in
          if isStreamed { Self.print(steps, isFirst: done.isEmpty) }
          done += steps
        }
        try? await plane.status().warnIfPaused()
        return .success(steps)
      } catch {
        guard done.contains(where: \.isApplied) else { throw error }
        return .failure(error)
      }
    }
    if !isStreamed || done.isEmpty {
      connection.printing.print(Self.sheet(of: (try? ending.get()) ?? done))
    }
    guard case .failure(let error) = ending else { return }
    throw ExitCode.doneInPart(
      "the pass ended after \(done.count(where: \.isApplied)) of its steps, and a few more may "
        + "have been applied; run it again. The cause: \(error)")
  }

  private func request(for database: DatabaseID) -> MaintenanceRequest {
    var request = MaintenanceRequest(database: database, isDryRun: isDryRun)
    request.cause = connection.because
    request.caughtUpNodes = caughtUp
    request.dropsLearners = dropLearners
    request.onlyRemoves = dropLearners && !apply
    return request
  }

  private static func sheet(of steps: [MaintenanceStep]) -> Sheet {
    var sheet = Sheet("step", "status", "plan")
    for step in steps { sheet.add(.text(step.kind), .text(step.status), .text(step.plan)) }
    return sheet
  }

  private static func print(_ steps: [MaintenanceStep], isFirst: Bool) {
    guard !steps.isEmpty else { return }
    let widths = ["promote".count, "applied at epoch 1000000".count, 0]
    StandardOutput.print(sheet(of: steps).table(atLeast: widths, hasHeader: isFirst))
  }

  private func id(on plane: RemoteControlPlane) async throws(ClusterError) -> DatabaseID {
    let id = try await plane.id(of: DatabaseArgument(database))
    guard try await plane.database(id) != nil else { throw .unknownDatabase(.id(id)) }
    return id
  }
}

extension MaintenanceStep {
  fileprivate var isApplied: Bool { status.hasPrefix("applied") }
}

extension ServiceStatus {
  func warnIfPaused() {
    guard isMaintenancePaused else { return }
    Message.print(
      "aionctl: maintenance is paused, and only failover goes on; run aionctl maintenance resume")
  }
}
