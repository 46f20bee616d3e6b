import AionModel
import AionRPC
import ArgumentParser

struct Standbys: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "standbys",
    abstract: "Show the standbys of a PostgreSQL server, by node.",
    discussion: """
      The setting postgres_primary of aiond names the PostgreSQL server. LAG is the part of its \
      log that the standby has not replayed yet, in bytes with -o json. Learners on a node that \
      has CAUGHT UP can become voters.
      """)

  @OptionGroup var connection: Connection

  func run() async throws {
    try await connection.show { plane in
      let status = try await plane.leadersStatus()
      guard let primary = status.postgres else {
        throw ClusterError.other(
          sqlState: "55000",
          message: "no PostgreSQL server is asked for its standbys; set postgres_primary"
        )
      }
      if let problem = primary.problem {
        throw ClusterError.other(
          sqlState: "55000",
          message: "the state of the standbys is not known, and none is promoted: \(problem)")
      }
      var sheet = Sheet("node", "state", "lag", "caught up")
      for standby in primary.standbys {
        sheet.add(
          .text(standby.node.name), .text(standby.state),
          Sheet.Cell(standby.lag.map { ByteCount(Int(clamping: $0)) }), .flag(standby.isCaughtUp))
      }
      return sheet
    }
  }
}

struct Streams: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "streams",
    abstract: "Show counters of PostgreSQL replication streams, by member.",
    discussion: """
      TO clients: streams to clients that follow the catalog over PostgreSQL's protocol. SUCCEEDED \
      counts streams that the client ended, FAILED those that ended with an error. TO standbys: \
      streams from a PostgreSQL server to its standbys on nodes, counted while the member was the \
      leader. SUCCEEDED counts streams that have caught up, FAILED those that ended before that. \
      UPDATES counts the receivers' reports of their position.
      """)

  @OptionGroup var connection: Connection

  func run() async throws {
    try await connection.show { plane in
      let best = try await plane.status()
      let addresses =
        plane.isRelayed ? [] : best.members.compactMap { Address($0.peer.address) }
      var statuses = await plane.statuses(at: addresses).compactMap { try? $0.get() }
      if !statuses.contains(where: { $0.replica.replica == best.replica.replica }) {
        statuses.append(best)
      }
      var sheet = Sheet(
        "member", "to", "started", "succeeded", "failed", "reconnects", "bytes", "updates")
      for status in statuses {
        for (receivers, streams) in [
          ("clients", status.followers), ("standbys", status.postgres?.streams),
        ] {
          guard let streams else { continue }
          sheet.add(
            .text(status.replica.name), .text(receivers), .number(streams.started),
            .number(streams.succeeded), .number(streams.failed), .number(streams.reconnects),
            Sheet.Cell(ByteCount(Int(clamping: streams.bytes))), .number(streams.statusUpdates))
        }
      }
      return sheet
    }
  }
}
