package import AionModel
import AionPlane
package import AionWire

/// A request that only the leader can answer, as a type: its properties are the question.
///
/// The leader alone has the heartbeats and reports, but `aionctl`, HTTP and the console may ask any
/// member. If each of them had its own code for a question, their answers would drift apart. So a
/// type declares its role, its answer and the pages that carry it, and the same code serves, relays
/// and asks all of them. `ShardHealthRequest` is one: `aionctl status` sends it to the leader, and
/// a follower relays it for `GET /v1/problems`.
///
/// To add a request:
///
/// 1. Write the struct in a new file in this folder, with the next number. Copy StrayNote.swift, or
///    ForecastRequest.swift if the answer needs pages.
/// 2. In LeaderService.swift, add its type to `KnownRequests`, and declare the function that
///    answers it.
/// 3. Write that function in ReplicaService+Hosts.swift, or in a file beside it. A request that
///    changes the supervisor also needs a case of `Supervisor.Request`.
/// 4. Add its messages to Docs/schema/aion/v1/operation.proto, and its row to
///    Docs/Reference/Protocol.md.
///
/// Clients and HTTP routes send it with `askLeader`. A leader of an earlier release rejects it with
/// the code 0A000.
package protocol LeaderRequest: FurtherRequest {
  associatedtype Answer: Sendable

  func answer(
    by leader: some LeaderService, for client: ClientIdentity
  ) async throws(ClusterError) -> Answer

  /// The items that carry the answer. Each must fit into a frame.
  static func pages(of answer: Answer) -> [[UInt8]]
  /// A first page begins the answer anew, because the request may have been repeated.
  static func read(page: [UInt8], into answer: inout Answer?) throws(WireError)

  /// What follows the pages; by default nil, for the member's status.
  static func end(of answer: Answer) -> OperationAnswer?
  /// Nil if the two make no answer.
  static func complete(_ answer: Answer?, with end: OperationAnswer) -> Answer?
}

extension LeaderRequest {
  package static func end(of answer: Answer) -> OperationAnswer? { nil }

  package static func complete(_ answer: Answer?, with end: OperationAnswer) -> Answer? {
    if case .status = end { answer } else { nil }
  }

  package func serve(
    by service: some ControlPlaneService, for client: ClientIdentity, through items: ItemStream
  ) async throws(ClusterError) -> OperationAnswer {
    let made = try await items.share.make(length: {
      isRead ? $0.pages.reduce(0) { $0 + $1.count } : 0
    }) {
      () throws(ClusterError) -> (pages: [[UInt8]], end: OperationAnswer?) in
      let whole = try await answer(by: service.asLeader, for: client)
      return (Self.pages(of: whole), Self.end(of: whole))
    }
    guard let made else { throw .cancelled }
    for page in made.pages {
      guard await items.send(page) else { throw .cancelled }
    }
    if let end = made.end { return end }
    return .status(await service.status())
  }

  /// Nil if they cannot be read.
  package static func answer(from pages: [[UInt8]], end: OperationAnswer) -> Answer? {
    var answer: Answer?
    for page in pages {
      guard (try? read(page: page, into: &answer)) != nil else { return nil }
    }
    return complete(answer, with: end)
  }
}

extension LeaderRequest where Answer: WireMessage {
  /// By default a message is one page.
  package static func pages(of answer: Answer) -> [[UInt8]] { [answer.encoded()] }

  package static func read(page: [UInt8], into answer: inout Answer?) throws(WireError) {
    answer = try Answer(decoding: page)
  }
}

/// Gets the leader's answers, wherever the leader is.
package protocol LeaderClient {
  /// - Throws: Code 0A000 if the leader's release does not know the request.
  func askLeader<Asked: LeaderRequest>(_ request: Asked) async throws(ClusterError) -> Asked.Answer
}

extension RemoteControlPlane: LeaderClient {
  package func askLeader<Asked: LeaderRequest>(
    _ request: Asked
  ) async throws(ClusterError) -> Asked.Answer {
    try await askLeader(request, at: nil)
  }

  /// - Parameter address: The leader's, to ask it once; nil to search for the leader.
  package func askLeader<Asked: LeaderRequest>(
    _ request: Asked, at address: Address?
  ) async throws(ClusterError) -> Asked.Answer {
    try await timed { () async throws(ClusterError) in
      var pages: [[UInt8]] = []
      let end = try await self.link.answer(to: request, at: address, isTriedOnce: address != nil) {
        pages.append($0)
        return true
      }
      guard let answer = Asked.answer(from: pages, end: end) else { throw .unreadable }
      return answer
    }
  }
}

extension Array {
  /// For entries of up to a few hundred bytes.
  var inPages: [[Element]] {
    stride(from: 0, to: count, by: 1_000).map { Array(self[$0...].prefix(1_000)) }
  }
}
