import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("Requests that wait for news", .timeLimit(.minutes(5)))
struct WaitingTests {
  enum Kind: CaseIterable { case changes, assignments }

  private let headers = ["authorization": "Bearer w"]

  private func policy(_ token: String) -> AccessPolicy {
    AccessPolicy(
      tokens: [.init(token, role: .writer)], anonymousRole: nil, requiresReplicaCertificate: false)
  }

  /// Runs `body` with a request for which there is no news.
  private func withRequest(
    _ kind: Kind, _ body: (MemberServer, _ port: Int, _ request: [UInt8]) async throws -> Void
  ) async throws {
    try await withWebGroup {
      $0.policy = policy("w")
    } _: { servers, _ in
      let web = try WebClient(servers[0]).with("authorization", "Bearer w")
      let host = "{'rpcEndpoint':'h:1','agent':'1','disk':'1','timeToLiveMilliseconds':3600000,"
      let first = try await web.ok("POST /v1/nodes/h/host", host + "'sequence':'1'}")
      let known = ["registration", "version", "round"].map { "'\($0)':'\(first[$0] ?? "")'," }
      let again = (host + known.joined() + "'sequence':'2','wait':true}").replacing("'", with: "\"")
      let request =
        kind == .changes
        ? HTTPConnection.request("GET", "/v1/changes?from=1&prefix=k&wait=60", headers: headers)
        : HTTPConnection.request("POST", "/v1/nodes/h/host", body: again, headers: headers)
      try await body(servers[0], web.port, request)
    }
  }

  @Test("The wait ends when its client leaves", arguments: Kind.allCases)
  func leaving(kind: Kind) async throws {
    try await withRequest(kind) { server, port, request in
      var connection = HTTPConnection(port: port)
      #expect(connection?.write(request) == true)
      try await server.untilMetric("aion_http_waiting_requests 1")
      connection = nil
      try await server.untilMetric("aion_http_requests_total{code=\"408\"} 1")
      try await server.untilMetric("aion_http_waiting_requests 0")
    }
  }

  @Test(
    "It is refused when its token is withdrawn, and answered at a stop", arguments: Kind.allCases,
    [401, 503])
  func interrupted(kind: Kind, status: Int) async throws {
    try await withRequest(kind) { server, port, request in
      async let answer = HTTPConnection.ask(request, port: port)
      try await server.untilMetric("aion_http_waiting_requests 1")
      if status == 401 {
        try server.renew(.plaintext(), policy("new"))
      } else {
        await server.close()
      }
      // A watcher that has passed entries gets an empty page, which says how far it has come.
      #expect(await answer?.status == (kind == .changes && status == 503 ? 200 : status))
    }
  }

  @Test("A member without its group gives no page of changes, also without a wait")
  func unconfirmed() async throws {
    try await withWebGroup(of: 3) { servers, members in
      await members.close([servers[1], servers[0]])
      let answer = try await WebClient(servers[2])("GET /v1/changes?from=1&wait=0")
      #expect(answer.status == 503)
    }
  }

  @Test("A failed login is logged and counted, and its answer names the cluster")
  func failedLogin() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let lines = CountedLines(with: "refused a login")
    let anywhere = Address(host: "127.0.0.1", port: 0)
    let server = try await members.start("a", at: anywhere, logger: lines.logger) {
      $0.api = anywhere
      $0.pages = anywhere
      $0.policy = policy("w")
    }
    let answer = try await WebClient(server)("GET /v1/status")
    #expect(
      answer["title"] == "Unauthorized" && answer.raw.headers["aion-cluster"] != nil
        && lines.count == 1)
    try await server.untilMetric("aion_http_requests_total{code=\"401\"} 1")
    await server.close()
  }
}
