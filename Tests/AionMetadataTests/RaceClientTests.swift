import AionServer
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("The bare client of tools/race", .timeLimit(.minutes(5)))
struct RaceClientTests {
  @Test("A member answers each kind of its requests", .processGroup, .linux, .needs("clang"))
  func answered() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let script = """
      clang -std=gnu11 -o "$1/load" "$0" && "$1/load" aiond fill 64 1 120 "$2" || exit
      for work in put get rmw rmw-linear; do "$1/load" aiond $work 1 1 0 "$2" || exit; done
      """
    let source = Checkout.file("tools/lib/race/load.c").path
    try await members.withServer { server in
      let port = "\(server.address.port)"
      let run = try await Program.run("sh", ["-c", script, source, members.folder, port])
      #expect(run.exitCode == 0, "\(run.errors)")
      #expect(run.output.split(separator: "\n").count == 5)
    }
  }
}
