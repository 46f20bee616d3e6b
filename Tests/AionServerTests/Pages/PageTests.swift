import AionRPC
import AionServer
import ClusterRig
import Foundation
import TestSupport
import Testing

@Suite("The pages of a process", .serialized, .timeLimit(.minutes(5)))
struct PageTests {
  @Test("A process alone is healthy and ready, and shows its status and its metrics")
  func pages() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      _ = try await rig.leader()
      #expect(try await rig.answeredPage("/healthz", of: 1).status == 200)
      #expect(try await rig.answeredPage("/readyz", of: 1).status == 200)
      #expect(try await rig.answeredPage("/nothing", of: 1).status == 404)
      let status = try await rig.answeredStatus(of: 1)
      #expect(status.role == "leader")
      #expect(status.name == "n1")
      #expect(status.members.map(\.isVoter) == [true])
      #expect(status.usedSpace ?? 0 > 0 && status.freeSpace ?? 0 > 0)
      let metrics = try await rig.answeredPage("/metrics", of: 1).text
      #expect(metrics.contains("\naion_raft_is_leader 1\n"))
      #expect(metrics.contains("\naion_build_info{release=\"\(status.release)\"} 1\n"))
      #expect(metrics.contains("\naion_disk_free_bytes "))
      #expect(metrics.contains("\naiondb_distributed_control_plane_shards 0\n"))
      #expect(metrics.contains("aion_log_sync_seconds_bucket{le=\"+Inf\"}"))
      Self.checkFormat(metrics)
    }
  }

  @Test("A process without its group lives and is not ready, and says why", .processGroup)
  func notReady() async throws {
    try await ClusterRig.run(founders: 3) { rig in
      _ = try await rig.leader()
      try rig.kill(2)
      try rig.kill(3)
      try await rig.wait("n1 is alone") { $0[1]?.isReady == false }
      #expect(try await rig.answeredPage("/healthz", of: 1).status == 200)
      let page = try await rig.answeredPage("/readyz", of: 1)
      #expect(page.status == 503)
      #expect(page.text.contains("leader"))
    }
  }

  @Test("A client that ends its side once it has asked gets every answer")
  func halfClosed() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      _ = try await rig.leader()
      let question = "GET /healthz HTTP/1.1\r\nhost: a\r\n\r\n"
      for count in 1...3 {
        let answers = try await Self.ask(rig, String(repeating: question, count: count))
        #expect(answers.components(separatedBy: "HTTP/1.1 200 OK\r\n").count == count + 1)
        #expect(answers.hasSuffix("\r\n\r\nok\n"))
      }
      #expect(try await Self.ask(rig, "").isEmpty)
    }
  }

  @Test("Whoever asks in another way than GET and HEAD is told how to")
  func notAllowed() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      _ = try await rig.leader()
      let answer = try await Self.ask(rig, "DELETE /status HTTP/1.1\r\nhost: a\r\n\r\n")
      #expect(answer.hasPrefix("HTTP/1.1 405 Method Not Allowed\r\n"))
      #expect(answer.contains("\r\nallow: GET, HEAD\r\n"))
    }
  }

  private static func ask(_ rig: ClusterRig, _ question: String) async throws -> String {
    let address = Address(host: "127.0.0.1", port: try rig.pagePort(of: 1))
    let caller = try await RawCaller.call(address)
    try await caller.sendLast(Array(question.utf8))
    return String(decoding: try await caller.untilCut(), as: UTF8.self)
  }

  /// Every sample belongs to the family that was declared last, and no family comes twice.
  static func checkFormat(_ text: String) {
    var families: Set<Substring> = []
    var current = Substring()
    for line in text.split(separator: "\n") {
      let words = line.split(separator: " ")
      if line.hasPrefix("# TYPE ") {
        current = words[2]
        #expect(families.insert(current).inserted, "\(current) comes twice")
      } else if !line.hasPrefix("#") {
        let name = line.prefix { $0 != "{" && $0 != " " }
        #expect(name.hasPrefix(current), "\(name) below \(current)")
        #expect(words.last.flatMap { Double($0) } != nil, "\(line)")
      }
    }
    #expect(families.count > 40)
  }
}
