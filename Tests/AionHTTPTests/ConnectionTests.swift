import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("Connections to the HTTP ports", .timeLimit(.minutes(10)))
struct ConnectionTests {
  private static let status = HTTPConnection.request("GET", "/v1/status")

  private static func put(_ value: String, _ headers: [String: String] = [:]) -> [UInt8] {
    HTTPConnection.request(
      "PUT", "/v1/metadata/k", body: "{\"value\":\"\(value)\"}", headers: headers)
  }

  @Test("Both ports go on after an offer of HTTP/2, also with bodies and pipelined requests")
  func upgrade() async throws {
    let offer = ["connection": "Upgrade, HTTP2-Settings", "upgrade": "h2c"]
    try await withWebGroup { servers, _ in
      let page = HTTPConnection.request("GET", "/healthz", headers: offer)
      for (address, request) in [
        (servers[0].apiAddress, Self.put("v", offer)), (servers[0].pagesAddress, page),
      ] {
        let port = try #require(address).port
        let statuses = await onThread {
          let connection = HTTPConnection(port: port)
          return [request, request + request + request, [], []].map { connection?.ask($0)?.status }
        }
        #expect(statuses == [200, 200, 200, 200])
      }
    }
  }

  @Test(
    "The connection ends after the answer if the client asks for that, or cannot be understood",
    arguments: [
      ("GET /v1/status HTTP/1.0\r\n", 200),
      ("GET /v1/status HTTP/1.1\r\nConnection: Close\r\n", 200),
      ("GET /v1/status HTTP/1.1\r\nUpgrade: h2c\r\n", 200),
      ("GET /v1/status HTTP/1.1\r\nno header\r\n", 400),
      ("PUT /v1/metadata/k HTTP/1.1\r\nContent-Length: 9000000\r\n", 413),
    ])
  func ending(start: String, status: Int) async throws {
    try await withWebGroup { servers, _ in
      let port = try WebClient(servers[0]).port
      let (answer, hasEnded) = await onThread {
        let connection = HTTPConnection(port: port)
        return (
          connection?.ask(Array("\(start)Host: localhost\r\n\r\n".utf8)), connection?.hasEnded()
        )
      }
      #expect(
        answer?.status == status && answer?.headers["connection"] == "close" && hasEnded == true)
      #expect(
        answer?.headers["date"]?.wholeMatch(of: /\w{3}, \d\d \w{3} \d{4} [\d:]{8} GMT/) != nil)
    }
  }

  @Test("A client that asks before it sends a long body is told to go on, and reads all of it back")
  func longBody() async throws {
    try await withWebGroup { servers, _ in
      let web = try WebClient(servers[0])
      let value = String(repeating: "0123456789", count: 70_000)
      let request = Self.put(value, ["expect": "100-continue"])
      let split = try #require(request.firstIndex(of: UInt8(ascii: "{")))
      let statuses = await onThread {
        let connection = HTTPConnection(port: web.port)
        return [request[..<split], request[split...]].map { connection?.ask(Array($0))?.status }
      }
      let isSame = try await web.ok("GET /v1/metadata/k")["value"] == value
      #expect(statuses == [100, 200] && isSame)
    }
  }

  @Test("When the port is full, a new client takes the place of the oldest idle one")
  func full() async throws {
    try await withWebGroup {
      $0.apiConnections = 2
    } _: { servers, _ in
      let port = try WebClient(servers[0]).port
      let found = await onThread {
        let connections = (1...3).map { _ in
          let connection = HTTPConnection(port: port)
          return connection?.ask(Self.status) == nil ? nil : connection
        }
        return [connections[0]?.hasEnded() == true]
          + connections[1...].map { $0?.ask(Self.status)?.status == 200 }
      }
      #expect(found == [true, true, true])
      try await servers[0].untilMetric("aion_http_evicted_connections_total 1")
    }
  }

  @Test("A member closes while clients connect")
  func closing() async throws {
    for _ in 1...10 {
      try await withWebGroup { servers, _ in
        let port = try WebClient(servers[0]).port
        let isBusy = Latch<Void>()
        let isClosed = Latch<Void>()
        await withDiscardingTaskGroup { group in
          for _ in 1...4 {
            group.addTask {
              while isClosed.value == nil,
                let answer = await HTTPConnection.ask(Self.status, port: port)
              {
                #expect([200, 503].contains(answer.status))
                isBusy.open(())
              }
            }
          }
          await isBusy.wait()
          await servers[0].close()
          isClosed.open(())
        }
      }
    }
  }

  @Test("A target may be a whole URL, whose host counts in place of the header")
  func absoluteForm() async throws {
    try await withWebGroup { servers, _ in
      let api = try WebClient(servers[0]).port
      let pages = try #require(servers[0].pagesAddress).port
      for (port, target, host, status) in [
        (api, "http://localhost/v1/nodes?limit=1", "localhost", 200),
        (api, "HTTP://localhost:\(api)/v1/nodes", "other.example", 200),
        (api, "http://other.example/v1/nodes", "localhost", 403),
        (pages, "http://localhost/healthz", "localhost", 200),
      ] {
        let request = HTTPConnection.request("GET", target, headers: ["host": host])
        #expect(await HTTPConnection.ask(request, port: port)?.status == status, "\(target)")
      }
    }
  }
}
