import AionModel
import AionText
import AionWire

/// Its message has the fields of a database without the id, and the template's name besides.
struct CreateDatabase: CatalogCommand {
  static let kind = "createDatabase"
  static let field: UInt32 = 2
  let request: CreateDatabaseRequest
  let createdAt: WallTime

  var levels: CommandLevels { .first }
  var proposer: Proposer { .clientOnceConfirmed }
  var hazards: [Hazard] {
    [.databaseName(request.name, of: nil)] + (request.template.map { [.template($0)] } ?? [])
  }
  var keys: CommandKeys { .catalog }
  var subjects: CommandSubjects {
    .init(databaseName: request.name, named: (ClusterRoleDescriptor.self, request.owner))
  }

  var fields: JSONFields {
    [
      "name": .text(request.name), "owner": .text(request.owner),
      "encoding": .text(request.encoding), "collate": .text(request.collate),
      "ctype": .text(request.ctype), "tablespace": .identity(request.tablespace),
      "connectionLimit": .limit(request.connectionLimit), "isTemplate": .flag(request.isTemplate),
      "allowsConnections": .flag(request.allowsConnections),
      "template": .described(request.template), "createdAt": .described(createdAt),
    ]
  }

  func write(to words: inout Words) {
    words.add("create database \(request.words), created \(createdAt)")
  }

  func encode(into writer: inout WireWriter) {
    request.database(0, createdAt: createdAt).encode(into: &writer)
    if let template = request.template { writer.alwaysString(12, template) }
  }

  static func read(_ message: MessageFields, names: inout NodeNames) throws(WireError) -> Command {
    var reader = message.reader
    let database = try DatabaseDescriptor(from: &reader)
    var request = CreateDatabaseRequest(like: database)
    if try message.has(12) { request.template = try message.text(12) }
    return .createDatabase(request, createdAt: database.createdAt)
  }

  func apply(to state: inout ClusterState) throws(ClusterError) -> CommandOutcome {
    try NameRule.database.check(request.name)
    try state.requireFree(request.name, except: nil)
    if let template = request.template, state.snapshot.database(named: template) == nil {
      throw .unknownDatabase(.name(template))
    }
    try request.checkOwnerAndLocale()
    let database = request.database(try state.snapshot.nextDatabaseID(), createdAt: createdAt)
    state.snapshot.lastDatabaseID = database.id
    state.put(database)
    return .created(database)
  }
}

extension CreateDatabaseRequest {
  fileprivate func database(_ id: DatabaseID, createdAt: WallTime) -> DatabaseDescriptor {
    DatabaseDescriptor(
      id: id, name: name, owner: owner, encoding: encoding, collate: collate, ctype: ctype,
      tablespace: tablespace, connectionLimit: connectionLimit, isTemplate: isTemplate,
      allowsConnections: allowsConnections, createdAt: createdAt)
  }

  func checkOwnerAndLocale() throws(ClusterError) {
    try NameRule.role.check(owner)
    try NameRule.locale.check(encoding)
    try NameRule.locale.check(collate)
    try NameRule.locale.check(ctype)
  }

  var words: String {
    var parts = [name.quoted, "owner \(owner.quoted)"]
    if let template { parts.append("template \(template.quoted)") }
    parts += ["encoding \(encoding.quoted)", "collate \(collate.quoted)", "ctype \(ctype.quoted)"]
    if let tablespace { parts.append("tablespace \(tablespace)") }
    if let connectionLimit { parts.append("connection limit \(connectionLimit)") }
    if isTemplate { parts.append("a template") }
    if !allowsConnections { parts.append("no connections") }
    return parts.joined(separator: ", ")
  }
}

extension CreateDatabaseRequest {
  /// Its template, if that is one that every PostgreSQL server has. Clients name these; if they do
  /// not exist here, the new database begins empty.
  package var standardTemplate: String? {
    template.flatMap { ["template0", "template1"].contains($0.asciiLowercased) ? $0 : nil }
  }
}
