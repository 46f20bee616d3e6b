import AionModel
import AionPlane
import AionRPC
import AionText
import NIOHTTP1

/// A command, as an operation of its own and as an element of a batch.
struct Write: Sendable {
  /// Completes the command when the request is carried out.
  typealias Draft = @Sendable (Call, inout DraftBatch) async throws -> Void

  let kind: String
  private let method: HTTPMethod
  private let path: String
  private let summary: String
  private let read: @Sendable (Fields) throws -> Draft

  static let all: [Write] = [
    databases, metadata, nodes, tables, shards, policies, transactions, copies,
  ].flatMap(\.self)

  init(
    _ kind: String, _ method: HTTPMethod, _ path: String, _ summary: String,
    draft: @escaping @Sendable (Fields) throws -> Draft
  ) {
    self.kind = kind
    self.method = method
    self.path = path
    self.summary = summary
    read = draft
  }

  init(
    _ kind: String, _ method: HTTPMethod, _ path: String, _ summary: String,
    command: @escaping @Sendable (Fields) throws -> Command
  ) {
    self.init(
      kind, method, path, summary,
      draft: { fields in
        let command = try command(fields)
        return { $1.append(command) }
      })
  }

  /// Other drafts may read the catalog, and their refusals would tell of it.
  private var isOpenToKeys: Bool { Self.ofKeys.contains { $0.kind == kind } }

  var route: Route {
    let route = Route.writing(method, path, kind, summary) { [read] in [try read($0)] }
    return isOpenToKeys ? route.withConfinedBatch : route
  }

  /// Any of them, by its `kind`.
  static let form: Form<Draft> = {
    let forms = all.map { write in
      Form<Draft>.object(write.kind.prefix(1).uppercased() + write.kind.dropFirst()) { fields in
        _ = try fields.need("kind", .choice([write.kind]))
        let draft = try write.read(fields)
        guard !write.isOpenToKeys else { return draft }
        return { call, batch in
          if let keys = call.client.keys { throw keys.refusal(to: "propose \(write.kind)") }
          try await draft(call, &batch)
        }
      }
    }
    return Form(
      schema: JSONValue(fields: ["oneOf": .list(forms.map(\.schema))]),
      expected: "a command with a known kind",
      read: { content in
        guard case .object(let members) = content,
          case .text(let kind)? = members.first(where: { $0.name == "kind" })?.value.content
        else { throw Problem.invalid("a command is an object with a \"kind\"") }
        guard let place = all.firstIndex(where: { $0.kind == kind }) else {
          throw Problem.invalid(
            "\"\(kind.cut(to: ByteCount(64)))\" is no known kind; /v1/openapi.json has the names")
        }
        return try forms[place].read(content)
      })
  }()
}

extension Route {
  static let batch = writing(
    .POST, "/batch", "applyBatch", "Apply commands together, or not at all."
  ) {
    try $0.need(
      "commands", .list(of: Write.form),
      "Each has the members of the operation that is named as its kind.")
  }.withConfinedBatch

  /// A route that writes has nothing to check before: `writing` checks its finished batch.
  fileprivate var withConfinedBatch: Route { openToKeys { _, _ in } }

  fileprivate static func writing(
    _ method: HTTPMethod, _ path: String, _ name: String, _ summary: String,
    _ read: @escaping @Sendable (Fields) throws -> [Write.Draft]
  ) -> Route {
    var route = Route(method, path, name, summary, answer: .applied) { fields in
      let drafts = try read(fields)
      let version: CatalogVersion? = try fields.take("expectedCatalogVersion", .id)
      let epoch: PlacementEpoch? = try fields.take("expectedPlacementEpoch", .id)
      let cause = try fields.take("cause", .text, "The log keeps it.")
      let name = try fields.take("author", .text, "The log keeps it beside the credential.")
      let acceptsLoss = try fields.take("acceptLoss", .flag, "Allow a loss of rows.") == true
      return { call in
        var batch = CommandBatch(
          call.once.map { [.applyOnce(key: $0.key, fingerprint: $0.fingerprint)] } ?? [],
          expecting: version, placementEpoch: epoch)
        if name != nil || cause != nil {
          batch.origin = ChangeOrigin(author: name.map { .init(name: $0) }, cause: cause)
        }
        batch.acceptsLoss = acceptsLoss
        var drafted = DraftBatch(batch)
        for draft in drafts { try await draft(call, &drafted) }
        if let keys = call.client.keys {
          var generator = SystemRandomNumberGenerator()
          drafted.batch = try keys.confined(drafted.batch, using: &generator)
        }
        // Only the finished commands show for which nodes the request speaks.
        try call.requireRight(for: Operation.propose(drafted.batch).nodes)
        if Operation.propose(drafted.batch).neededRole == .admin { try call.require(.admin) }
        try await drafted.checkTemplates(in: call)
        // Before the write, because the warnings come from trying its commands on the state.
        let cautions = await call.cautions(about: drafted.batch)
        var applied = try await drafted.propose(in: call)
        applied.warnings += cautions
        // The client did not send `applyOnce`, and expects one outcome for each of its commands.
        if call.once != nil { applied.outcomes.removeFirst() }
        return applied
      }
    }
    route.takesIdempotencyKey = true
    return route
  }
}

extension Call {
  /// The control plane refuses a loss. Anything else is only a warning here, even a mistake.
  fileprivate func cautions(about batch: CommandBatch) async -> [String] {
    let commands = batch.commands.filter(\.needsReview)
    guard !commands.isEmpty else { return [] }
    let review = try? await withTaskExecutorPreference(BulkExecutor.shared) {
      try await self.review(commands)
    }
    // Without a leader, the write itself says so.
    return review?.warnings ?? ["the commands were not reviewed: no leader answered in time"]
  }
}
