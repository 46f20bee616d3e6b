import AionModel
import AionRPC
import AionText
import NIOHTTP1

/// The description of all routes, in OpenAPI 3.0.
struct OpenAPI {
  /// Docs/schema/openapi.json, in lines that are short enough to review.
  static let text: String = {
    var file = OpenAPI()
    let paths = Dictionary(grouping: Route.all, by: \.path).sorted { $0.key < $1.key }.map {
      path, routes in
      (
        path,
        JSONValue.object(
          routes.map { .init($0.method.rawValue.lowercased(), file.hoist(operation($0))) })
      )
    }
    let problem = file.hoist(content("application/problem+json", Problem.form.schema))
    func lines(_ members: [(String, JSONValue)]) -> String {
      members.map { "  \"\($0)\": \($1.indented(by: 1, after: $0.count + 6))" }
        .joined(separator: ",\n")
    }
    return """
      {"openapi": "3.0.3",
      "info": {"title": "aion-cluster", "version": "1", "description": "\(introduction)"},
      "security": [{}, {"token": []}],
      "paths": {
      \(lines(paths))
      },
      "components": {
      "securitySchemes": {"token": {"type": "http", "scheme": "bearer"}},
      "parameters": {
      \(lines(headers))
      },
      "responses": {"Problem": {"description": "\(statuses)", "content": \(problem)}},
      "schemas": {
      \(lines(file.schemas.sorted { $0.key < $1.key }))
      }}}

      """
  }()

  private static let introduction =
    """
    Identities, indexes and versions are strings of digits. Each answer names its cluster in the \
    header Aion-Cluster. Later releases may add members to answers. Slashes in the value of a \
    path's parameter need no encoding.
    """
  private static let statuses =
    """
    400, 413, 415: malformed. 401, 403: no right. 404: unknown. 409: refused. 410: no longer \
    kept. 429, 503: nothing was done; try again. 504: the write may have taken effect.
    """

  private static let headers = [
    ("Cluster", header("Aion-Cluster", "Only a member of this cluster may answer.")),
    (
      "Key",
      header(
        "Idempotency-Key",
        "A request that is repeated with this key applies once, and has the same answer.")
    ),
    ("LastEvent", header("Last-Event-ID", "The last id of a broken stream. It replaces from.")),
  ]

  private var schemas: [String: JSONValue] = [:]

  private static func header(_ name: String, _ help: String) -> JSONValue {
    JSONValue(fields: [
      "name": .text(name), "in": .text("header"), "description": .text(help),
      "schema": Form<String>.text.schema,
    ])
  }

  private static func reference(_ path: String) -> JSONValue {
    JSONValue(fields: ["$ref": .text("#/components/\(path)")])
  }

  private static func content(_ type: String = "application/json", _ schema: JSONValue) -> JSONValue
  {
    .object([.init(type, JSONValue(fields: ["schema": schema]))])
  }

  private static func operation(_ route: Route) -> JSONValue {
    let fields = Fields()
    _ = try? route.prepare(fields)
    let inBody = fields.declared.filter { route.hasBody && $0.name != route.parameter }
    let parameters = fields.declared.filter { !route.hasBody || $0.name == route.parameter }.map {
      JSONValue(fields: [
        "name": .text($0.name), "in": .text($0.name == route.parameter ? "path" : "query"),
        "required": $0.isRequired ? .flag(true) : nil,
        "description": $0.help.map { .text($0) }, "schema": $0.schema,
      ])
    }
    let headers =
      ["Cluster"] + (route.takesIdempotencyKey ? ["Key"] : [])
      + (route.isStream ? ["LastEvent"] : [])
    let body = JSONValue(fields: [
      "required": .flag(true),
      "content": content("application/json", Declared.schema(of: inBody, isClosed: true)),
    ])
    let done = JSONValue(fields: [
      "description": .text(route.isStream ? "The schema is that of an event's data." : "Done."),
      "content": content(route.isStream ? EventStream.type : "application/json", route.answer),
    ])
    return JSONValue(fields: [
      "operationId": .text(route.name), "summary": .text(route.summary),
      "parameters": .list(parameters + headers.map { reference("parameters/\($0)") }),
      "requestBody": route.hasBody ? body : nil,
      "responses": JSONValue(fields: ["200": done, "default": reference("responses/Problem")]),
    ])
  }

  /// Replaces each schema that has a title by a reference.
  private mutating func hoist(_ value: JSONValue) -> JSONValue {
    if case .list(let elements) = value { return .list(elements.map { hoist($0) }) }
    guard case .object(let members) = value else { return value }
    let hoisted = JSONValue.object(members.map { .init($0.name, hoist($0.value)) })
    guard case .text(let title)? = value["title"] else { return hoisted }
    schemas[title] = hoisted
    return Self.reference("schemas/\(title)")
  }
}
