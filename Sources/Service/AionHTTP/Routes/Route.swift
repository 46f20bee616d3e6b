import AionCatalog
import AionModel
import AionRPC
import AionText
import HTTPTypes
import Synchronization

/// One operation of the interface.
struct Route: Sendable {
  typealias Handler<Answer> = @Sendable (Call) async throws -> Answer

  let method: HTTPRequest.Method
  /// It has at most one parameter, `{name}`, whose value may have slashes.
  let path: String
  let name: String
  let summary: String
  let role: ClientRole
  let answer: JSONValue
  /// Reads the request, and returns its work.
  let prepare: @Sendable (Fields) throws -> Handler<JSONValue>
  var takesIdempotencyKey = false
  private let pieces: [String]

  static let all: [Route] = reads + Write.all.map(\.route) + [batch, host, reserveStop, changes]

  init<Answer>(
    _ method: HTTPRequest.Method, _ path: String, _ name: String, _ summary: String,
    answer: Form<Answer>,
    _ prepare: @escaping @Sendable (Fields) throws -> Handler<Answer>
  ) {
    (self.method, self.path, self.name, self.summary) = (method, "/v1" + path, name, summary)
    (role, self.answer) = (method == .get ? .reader : .writer, answer.schema)
    pieces = self.path.split(omittingEmptySubsequences: false) { "{}".contains($0) }.map(
      String.init)
    self.prepare = { fields in
      let handler = try prepare(fields)
      return { answer.write(try await handler($0)) }
    }
  }

  var hasBody: Bool { method == .post || method == .put }
  var parameter: String? { pieces.count == 3 ? pieces[1] : nil }

  /// The value of the parameter, still encoded; nil if the path is another one.
  private func match(_ other: String) -> Substring? {
    guard pieces.count == 3 else { return other == path ? "" : nil }
    let (start, end) = (pieces[0].utf8, pieces[2].utf8)
    guard other.utf8.count > start.count + end.count, other.utf8.starts(with: start),
      other.utf8.reversed().starts(with: end.reversed())
    else { return nil }
    return Substring(other.utf8.dropFirst(start.count).dropLast(end.count))
  }

  static func find(
    _ method: HTTPRequest.Method, _ path: String
  ) throws -> (Route, [(name: String, value: String)]) {
    let found = all.indices.filter { all[$0].match(path) != nil }
    guard !found.isEmpty else {
      throw Problem(404, "42883", "there is no such path; /v1/openapi.json has all")
    }
    func tail(_ place: Int) -> Int { all[place].pieces.last?.utf8.count ?? 0 }
    guard let place = found.filter({ all[$0].method == method }).max(by: { tail($0) < tail($1) })
    else {
      let allowed = Set(
        found.filter { tail($0) == found.map(tail).max() }.map { all[$0].method.rawValue }
      ).sorted().joined(separator: ", ")
      throw Problem(405, "0A000", "this path takes \(allowed)", headers: [.allow: allowed])
    }
    let route = all[place]
    return (
      route, try route.parameter.map { [($0, try Target.decode(route.match(path) ?? ""))] } ?? []
    )
  }
}

/// A request whose client is known.
struct Call: Sendable {
  let source: any APISource
  let client: ClientIdentity
  let waiting: WaitingRoom
  /// The idempotency key, and a hash of the request.
  var once: (key: [UInt8], fingerprint: UInt64)?

  /// Asks again while the group has no leader.
  func state(_ freshness: Freshness = .linearizable) async throws -> ClusterSnapshot {
    let isLocal = freshness != .linearizable
    let state = try await within(isLocal ? .seconds(1) : APILimits.patience) { [source] in
      while true {
        do { return try await source.snapshot(freshness) } catch ClusterError.notLeader {
          try await Task.sleep(for: .milliseconds(20))
        }
      }
    }
    guard let state else {
      if isLocal {
        throw Problem(
          409, "55000",
          "this member has not reached the index of atLeast; ask again, or another one")
      }
      throw Problem(
        503, "25006",
        "this member cannot confirm its state; ask another one, or add consistency=local")
    }
    return state
  }

  /// Refuses a client whose certificate is not that of the node.
  func requireRight(for nodes: [NodeID]) throws {
    guard let foreign = nodes.first(where: { !client.nodes.covers($0) }) else { return }
    throw Problem(
      403, "42501", "only an admin and the certificate of node \(foreign) may speak for that node")
  }

  /// - Returns: nil if the time is over first.
  func within<Answer: Sendable>(
    _ limit: Duration, _ work: @escaping @Sendable () async throws -> Answer
  ) async throws -> Answer? {
    try await withThrowingTaskGroup(of: Answer?.self) { group in
      group.addTask { try await work() }
      group.addTask {
        try? await Task.sleep(for: limit)
        return nil
      }
      defer { group.cancelAll() }
      return try await group.next() ?? nil
    }
  }
}

/// Limits the requests that wait for changes, so that they leave connections for the others.
final class WaitingRoom: Sendable {
  private let places: Int
  private let taken = Atomic(0)

  init(places: Int) { self.places = places }

  func enter() throws {
    guard taken.add(1, ordering: .relaxed).newValue > places else { return }
    leave()
    throw Problem(
      429, "53300", "\(places) requests wait for changes already; ask another member",
      headers: [.retryAfter: "1"])
  }

  func leave() { taken.subtract(1, ordering: .relaxed) }
}
