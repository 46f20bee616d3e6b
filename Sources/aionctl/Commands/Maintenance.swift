import AionModel
import AionRPC
import ArgumentParser

struct Maintenance: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "maintenance",
    abstract: "Repair shards and balance their leaders.",
    discussion: """
      Shows what one maintenance pass would do, and why. With --apply the leader makes the pass, \
      shard by shard, and skips shards that have changed since they were planned. The pass follows \
      the policy that the leader is configured with, even if the leader makes no passes by itself. \
      A new replica begins as a learner, and becomes a voter once its node reports that it has \
      caught up.
      """)

  @Argument(help: "The database's name, or its id if no database has that name.")
  var database: String
  @Flag(help: "Make the pass.") var apply = false
  @OptionGroup var connection: Connection

  func run() async throws {
    try await connection.show { plane in
      let id = try await id(on: plane)
      var sheet = Sheet("step", "status", "plan")
      for step in try await plane.maintain(id, isDryRun: !apply, because: connection.because) {
        sheet.add(.text(step.kind), .text(step.status), .text(step.plan))
      }
      return sheet
    }
  }

  private func id(on plane: RemoteControlPlane) async throws(ClusterError) -> DatabaseID {
    if let named = try await plane.database(named: database) { return named.id }
    guard let id = UInt32(database), try await plane.database(DatabaseID(id)) != nil else {
      throw .unknownDatabase(.name(database))
    }
    return DatabaseID(id)
  }
}
