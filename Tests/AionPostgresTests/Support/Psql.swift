import AionPostgres
import AionRPC
import TestSupport

/// PostgreSQL's own client.
struct Psql {
  /// The reason for skipping tests that need psql.
  static let reason = "psql is not installed; the package postgresql-client has it"
  static var isInstalled: Bool { Program.find("psql") != nil }

  var server: PostgresServer
  var user = "anna"
  var password: String?
  /// Further parts of the connection string.
  var options = ""

  /// Runs commands, each as if it were typed; unaligned and without titles unless `arguments` say
  /// otherwise.
  func run(
    _ commands: String..., arguments: [String] = ["-At"], database: String = "aion"
  ) async throws -> Program {
    try await run(commands, arguments: arguments, database: database)
  }

  func run(
    _ commands: [String], arguments: [String], database: String = "aion"
  ) async throws -> Program {
    try await Program.run(
      "psql",
      ["-X", "-w"] + arguments + ["-d", target(database)] + commands.flatMap { ["-c", $0] },
      environment: password.map { ["PGPASSWORD": $0] } ?? [:])
  }

  func target(_ database: String = "aion") -> String {
    let address = server.address
    return "host=\(address.host) port=\(address.port) user=\(user) dbname=\(database) \(options)"
  }
}

extension PostgresServer {
  /// A loopback server that reads `source`.
  static func start(
    for source: any PostgresSource, _ change: (inout Setup) -> Void = { _ in }
  ) async throws -> PostgresServer {
    var setup = Setup.patient
    change(&setup)
    let server = try await start(setup)
    server.serve(source)
    return server
  }
}

extension PostgresServer.Setup {
  /// Other tests may keep this process from answering for a while.
  static var patient: Self {
    var setup = Self(address: Address(host: "127.0.0.1", port: 0))
    setup.policy = .trustful
    setup.limits.loginTime = .seconds(300)
    setup.limits.silence = .seconds(300)
    return setup
  }
}
