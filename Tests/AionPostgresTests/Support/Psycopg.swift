import AionPostgres
import TestSupport

/// PostgreSQL's clients for Python, psycopg 2 and 3.
enum Psycopg {
  /// The reason for skipping tests that need psycopg.
  static let reason = "the packages python3-psycopg2 and python3-psycopg are not both installed"
  static var isInstalled: Bool { get async { await python.value != nil } }

  /// Debian's Python has what Debian's packages install, and need not be the first in the path.
  private static let python = Task { () -> String? in
    for path in ["/usr/bin/python3", Program.find("python3")].compactMap(\.self) {
      let program = try? await Program.run(path, ["-c", "import psycopg, psycopg2"])
      if program?.exitCode == 0 { return path }
    }
    return nil
  }

  /// Runs lines of Python, in which `target` says where the server is.
  static func run(_ lines: String, on server: PostgresServer) async throws -> Program {
    let target = Psql(server: server, user: "root", options: "password=other").target()
    let script = "import psycopg, psycopg2, psycopg2.extras\ntarget = \"\(target)\"\n" + lines
    return try await Program.run(await python.value ?? "python3", ["-c", script])
  }
}
