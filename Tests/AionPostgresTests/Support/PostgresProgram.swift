import Foundation
import TestSupport

/// A PostgreSQL server of its own, in a temporary folder, reached through a socket there.
struct PostgresProgram {
  /// The reason for skipping tests that need PostgreSQL.
  static let reason = "PostgreSQL 15 is not installed; the package postgresql-15 has it"
  static var isInstalled: Bool { programs != nil }

  private static let programs = [
    "/usr/lib/postgresql/15/bin", "/opt/homebrew/opt/postgresql@15/bin",
    "/usr/local/opt/postgresql@15/bin",
  ].first { FileManager.default.isExecutableFile(atPath: "\($0)/initdb") }

  struct Fault: Error { var text: String }

  private let folder: URL

  /// Where its socket is, as libpq's `host`.
  var host: String { folder.path }

  /// Makes the files, and starts it.
  init() async throws {
    folder = try await Self.makeFolder()
    _ = try await Self.run("/bin/cp", ["-Rp", try await Self.template.value, data])
    try await start()
  }

  private init(folder: URL) { self.folder = folder }

  /// The data directory that all servers of this process copy, which is cheaper than `initdb`.
  private static let template = Task<String, any Error> {
    let program = PostgresProgram(folder: try await makeFolder(at: templateFolder))
    atexit { try? FileManager.default.removeItem(at: PostgresProgram.templateFolder) }
    try await program.run(
      "initdb",
      [
        "-D", program.data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C",
        "--no-sync",
      ])
    return program.data
  }

  private static let templateFolder = newFolder

  private static var newFolder: URL {
    FileManager.default.temporaryDirectory.appending(path: "pg-\(UUID().uuidString.prefix(8))")
  }

  /// A standby of `primary`, which knows it by this name.
  init(_ name: String, of primary: PostgresProgram) async throws {
    folder = try await Self.makeFolder()
    try await run(
      "pg_basebackup",
      [
        "-D", data, "-d", "host=\(primary.host) user=postgres application_name=\(name)",
        "--write-recovery-conf", "--checkpoint=fast", "--no-sync",
      ])
    try await start()
  }

  private static func makeFolder(at folder: URL = newFolder) async throws -> URL {
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    if getuid() == 0 { _ = try await run("/bin/chown", ["postgres", folder.path]) }
    return folder
  }

  private var data: String { folder.appending(path: "data").path }

  func start() async throws {
    // Tables without statistics count as large, and queries on them would be compiled first.
    let settings =
      "-c listen_addresses='' -k \(folder.path) -c fsync=off -c wal_retrieve_retry_interval=100"
      + " -c jit=off"
    try await run(
      "pg_ctl", ["start", "-w", "-s", "-D", data, "-l", "\(folder.path)/log", "-o", settings],
      through: ["/bin/bash", "-c", Self.closing, "bash"])
  }

  /// Closes what a program inherits. Foundation takes a program for running as long as anybody
  /// holds a socket that it gave to it, and `pg_ctl start` leaves the server behind.
  private static let closing = """
    for fd in /dev/fd/*; do fd=${fd##*/}; [ "$fd" -le 2 ] || eval "exec $fd>&-"; done
    exec "$@"
    """

  /// - Parameter mode: `fast` or `immediate`, which is like a crash.
  func stop(_ mode: String = "fast") async throws {
    try await run("pg_ctl", ["stop", "-w", "-s", "-D", data, "-m", mode])
  }

  /// Asks a role for its password from now on.
  func requirePassword(of role: String) async throws {
    let lines = ["local all \(role) scram-sha-256", "local all all trust"]
      .map { "'\($0)'" }.joined(separator: ",")
    try await query("COPY (SELECT unnest(ARRAY[\(lines)])) TO '\(data)/pg_hba.conf'")
    try await stop()
    try await start()
  }

  func remove() async throws {
    try? await stop("immediate")
    try FileManager.default.removeItem(at: folder)
  }

  /// Runs statements, each by itself.
  ///
  /// - Returns: The values of the last one.
  @discardableResult
  func query(_ statements: String...) async throws -> String {
    let arguments = ["-X", "-Atq", "-v", "ON_ERROR_STOP=1", "-h", folder.path, "-U", "postgres"]
    let program = try await Self.run("psql", arguments + statements.flatMap { ["-c", $0] })
    return program.output.split(separator: "\n").joined(separator: "\n")
  }

  /// Waits in the server until a condition is true there.
  func wait(until condition: String) async throws {
    let result = try await query(
      """
      DO $$ BEGIN
        FOR round IN 1..2400 LOOP
          IF (\(condition)) THEN RETURN; END IF;
          COMMIT;
          PERFORM pg_sleep(0.1);
        END LOOP;
        RAISE 'this did not come about: %', $condition$\(condition)$condition$;
      END $$
      """)
    guard result.isEmpty else { throw Fault(text: result) }
  }

  var log: String {
    (try? String(contentsOf: folder.appending(path: "log"), encoding: .utf8)) ?? ""
  }

  /// PostgreSQL refuses to be run by root, and to begin in a folder that is closed to its user.
  private func run(
    _ program: String, _ arguments: [String], through shell: [String] = []
  ) async throws {
    let asUser =
      getuid() == 0 ? ["/usr/sbin/runuser", "-u", "postgres", "--", "env", "-C", folder.path] : []
    let command = shell + asUser + ["\(Self.programs ?? "")/\(program)"] + arguments
    _ = try await Self.run(command[0], Array(command.dropFirst()))
  }

  private static func run(_ name: String, _ arguments: [String]) async throws -> Program {
    let program = try await Program.run(name, arguments)
    guard program.exitCode == 0 else { throw Fault(text: "\(name): \(program.errors)") }
    return program
  }
}
