import AionModel
import AionPlane
import AionRPC
import AionText
import NIOHTTP1

/// One operation of the interface.
struct Route: Sendable {
  typealias Handler<Answer> = @Sendable (Call) async throws -> Answer
  typealias KeyCheck = @Sendable (Fields, KeyRights) throws -> Void

  let method: HTTPMethod
  /// It has at most one parameter, `{name}`, whose value may have slashes.
  let path: String
  let name: String
  let summary: String
  let role: ClientRole
  let answer: JSONValue
  /// Reads the request, and returns its work.
  let prepare: @Sendable (Fields) throws -> Handler<Reply>
  var takesIdempotencyKey = false
  /// Checks a request of the role `keys` before it is carried out; nil refuses them all.
  private(set) var keyCheck: KeyCheck?
  private let pieces: [String]

  static let all: [Route] =
    reads + indexes + copies + Write.all.map(\.route) + [batch, host, reserveStop]
    + [changes, metadataChanges, metadataEvents]

  init<Answer>(
    _ method: HTTPMethod, _ path: String, _ name: String, _ summary: String,
    answer: Form<Answer>, role: ClientRole? = nil,
    _ prepare: @escaping @Sendable (Fields) throws -> Handler<Answer>
  ) {
    self.init(method, path, name, summary, schema: answer.schema, role: role) { fields in
      let handler = try prepare(fields)
      return { Reply(json: answer.write(try await handler($0))) }
    }
  }

  /// A route that renders its answer itself.
  init(
    _ method: HTTPMethod, _ path: String, _ name: String, _ summary: String, schema: JSONValue,
    role: ClientRole? = nil, _ prepare: @escaping @Sendable (Fields) throws -> Handler<Reply>
  ) {
    self.method = method
    self.path = "/v1" + path
    self.name = name
    self.summary = summary
    self.role = role ?? (method == .GET ? .reader : .writer)
    answer = schema
    pieces = self.path.split(omittingEmptySubsequences: false) { "{}".contains($0) }.map(
      String.init)
    self.prepare = prepare
  }

  /// Where a request is parsed, carried out and rendered; nil for the thread of its connection.
  /// Every heartbeat passes through that thread, so only short work stays there.
  func executor(forBodyOf length: Int) -> (any TaskExecutor)? {
    // The call of a host may have thousands of reports, and must not queue behind long lists.
    if name == Self.host.name { return globalConcurrentExecutor }
    // One change can end thousands of polls. `ChangePoll` moves only long pages elsewhere.
    if length == 0, name == Self.changes.name || name == Self.metadataChanges.name { return nil }
    if length == 0, isStream { return nil }
    // Nor does one key wait behind lists. Its route moves only long values elsewhere.
    if length == 0, name == "getMetadata" { return nil }
    return method == .GET || length > APILimits.briefBody ? BulkExecutor.shared : nil
  }

  func openToKeys(checking check: @escaping KeyCheck) -> Route {
    var route = self
    route.keyCheck = check
    return route
  }

  /// Whether the role `node` may use it for its own node.
  var isOpenToNodes: Bool {
    [Self.host.name, Self.reserveStop.name, "setNodeAttributes"].contains(name)
  }

  /// Whether it answers with server-sent events. `answer` then describes the data of one.
  var isStream: Bool { name == Self.metadataEvents.name }

  /// Whether the OpenAPI file has its values in a body. The other routes heed a body, too.
  var hasBody: Bool { method == .POST || method == .PUT }
  var parameter: String? { pieces.count == 3 ? pieces[1] : nil }

  /// The value of the parameter, still encoded; nil if the path is another one.
  private func match(_ other: String) -> Substring? {
    guard pieces.count == 3 else { return other == path ? "" : nil }
    let start = pieces[0].utf8
    let end = pieces[2].utf8
    guard other.utf8.count > start.count + end.count, other.utf8.starts(with: start),
      other.utf8.reversed().starts(with: end.reversed())
    else { return nil }
    return Substring(other.utf8.dropFirst(start.count).dropLast(end.count))
  }

  /// The route of a request.
  struct Match {
    let route: Route
    let parameter: [(name: String, value: String)]
    /// Set if the path also fits a longer route of other methods. `GET /nodes/a/live` reads the
    /// node `a/live`; if there is none, the client has most likely used the wrong method.
    let wrongMethod: Problem?
  }

  /// Every path is tried only against the few routes that begin like it.
  private static let byFirstPart = Dictionary(grouping: all) { firstPart(of: $0.path) }

  /// The word after `/v1/`.
  private static func firstPart(of path: String) -> [UInt8] {
    Array(path.utf8.dropFirst(4).prefix { $0 != UInt8(ascii: "/") })
  }

  static func find(_ method: HTTPMethod, _ path: String) throws -> Match {
    func tail(_ route: Route) -> Int { route.pieces.last?.utf8.count ?? 0 }
    let found = byFirstPart[firstPart(of: path), default: []].filter { $0.match(path) != nil }
    guard let longest = found.map(tail).max() else {
      throw Problem(404, "42883", "there is no such path; /v1/openapi.json has all")
    }
    func wrongMethod() -> Problem {
      let allowed = found.filter { tail($0) == longest }.map(\.method.rawValue).sorted().joined(
        separator: ", ")
      return Problem(405, "0A000", "this path takes \(allowed)", headers: ["allow": allowed])
    }
    // A parameter may have slashes, so `/nodes/a/live` also fits `/nodes/{node}`. The route with
    // the longest fixed end wins.
    guard let route = found.filter({ $0.method == method }).max(by: { tail($0) < tail($1) }) else {
      throw wrongMethod()
    }
    return Match(
      route: route,
      parameter: try route.parameter.map { [($0, try Target.decode(route.match(path) ?? ""))] }
        ?? [],
      wrongMethod: tail(route) < longest ? wrongMethod() : nil)
  }
}
