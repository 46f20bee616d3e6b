import AionText

/// How a value looks in JSON. One declaration reads it, writes it, and gives its schema.
struct Form<Value: Sendable>: Sendable {
  var schema: JSONValue
  /// What a message says that the value must be.
  var expected = ""
  /// Stands in for the value while a reader is being described; nil if it is only written.
  var sample: Value?
  /// Returns nil for another type or form.
  var read: @Sendable (ParsedJSON.Content) throws -> Value? = { _ in nil }
  var write: @Sendable (Value) -> JSONValue = { _ in .null }

  /// A string.
  static func string(
    _ expected: String, pattern: String? = nil, sample: Value,
    read: @escaping @Sendable (String) throws -> Value?,
    write: @escaping @Sendable (Value) -> String
  ) -> Self {
    Form(
      schema: JSONValue(fields: ["type": .text("string"), "pattern": pattern.map { .text($0) }]),
      expected: expected, sample: sample,
      read: { if case .text(let text) = $0 { try read(text) } else { nil } },
      write: { .text(write($0)) })
  }

  /// One of some cases, by its name.
  static func choice(_ cases: [Value]) -> Self {
    let names = cases.map { "\($0)" }
    var form = string(names.joined(separator: " or "), sample: cases[0]) {
      names.firstIndex(of: $0).map { cases[$0] }
    } write: {
      "\($0)"
    }
    form.schema.add("enum", .list(names.map { .text($0) }))
    return form
  }

  static func list<Element>(of element: Form<Element>) -> Self where Value == [Element] {
    Form(
      schema: JSONValue(fields: ["type": .text("array"), "items": element.schema]),
      expected: "a list, each \(element.expected)", sample: [],
      read: { content in
        guard case .list(let items) = content else { return nil }
        let values = try items.enumerated().compactMap { place, item in
          do { return try element.read(item.content) } catch var problem as Problem {
            problem.message = "element \(place) of the list: \(problem.message)"
            throw problem
          }
        }
        return values.count == items.count ? values : nil
      }, write: { [write = element.write] in .list($0.map(write)) })
  }

  /// An object in a request. Its schema is closed, because an unknown member may be a misspelled
  /// precondition.
  static func object(_ title: String, _ body: @escaping @Sendable (Fields) throws -> Value) -> Self
  {
    let described = Fields()
    let sample = try? body(described)
    return Form(
      schema: Declared.schema(of: described.declared, title: title, isClosed: true),
      expected: "an object", sample: sample,
      read: { content in
        guard case .object(let members) = content else { return nil }
        let fields = try Fields(members)
        let value = try body(fields)
        try fields.finish()
        return value
      })
  }

  /// An object in an answer. Its schema is open, so that later releases can add members.
  static func shape(_ title: String, @Properties<Value> _ list: () -> [Property<Value>]) -> Self {
    let properties = list()
    let names = properties.map(\.declared.name)
    let writers = properties.map(\.write)
    return Form(
      schema: Declared.schema(of: properties.map(\.declared), title: title, isClosed: false),
      write: { value in
        var members: [JSONValue.Member] = []
        members.reserveCapacity(names.count)
        for place in names.indices {
          if let member = writers[place](value) { members.append(.init(names[place], member)) }
        }
        return .object(members)
      })
  }

  /// The value as a string; nil if it is none.
  func text(of value: Value) -> String? {
    guard case .text(let text) = write(value) else { return nil }
    return text
  }

  /// The same with a description in the schema.
  func titled(_ title: String, _ description: String) -> Self {
    var form = self
    form.schema.add("title", .text(title))
    form.schema.add("description", .text(description))
    return form
  }
}

/// A member of an object, or a parameter.
struct Declared: Sendable {
  let name: String
  let schema: JSONValue
  let isRequired: Bool
  let help: String?

  static func schema(of members: [Declared], title: String? = nil, isClosed: Bool) -> JSONValue {
    let required = members.filter(\.isRequired).map { JSONValue.text($0.name) }
    let properties = members.map { member in
      let isNamed = member.schema["title"] != nil
      // In a request, null means the same as leaving the member out.
      let isNullable = isClosed && !member.isRequired
      var schema =
        isNamed && (member.help != nil || isNullable)
        ? JSONValue(fields: ["allOf": .list([member.schema])]) : member.schema
      schema.add("description", member.help.map { .text($0) })
      return JSONValue.Member(member.name, isNullable ? schema.allowingNull : schema)
    }
    return JSONValue(fields: [
      "title": title.map { .text($0) }, "type": .text("object"),
      "required": required.isEmpty ? nil : .list(required),
      "properties": .object(properties), "additionalProperties": isClosed ? .flag(false) : nil,
    ])
  }
}

/// A member of an object in an answer.
struct Property<Owner>: Sendable {
  let declared: Declared
  let write: @Sendable (Owner) -> JSONValue?

  init<Value>(
    _ name: String, _ form: Form<Value>, _ help: String? = nil,
    _ value: @escaping @Sendable (Owner) -> Value
  ) {
    declared = Declared(name: name, schema: form.schema, isRequired: true, help: help)
    // A closure that used the form would copy all of it, with its schema, at each call.
    write = { [write = form.write] in write(value($0)) }
  }

  /// One that is left out if it is nil.
  init<Value>(
    maybe name: String, _ form: Form<Value>, _ help: String? = nil,
    _ value: @escaping @Sendable (Owner) -> Value?
  ) {
    declared = Declared(name: name, schema: form.schema, isRequired: false, help: help)
    write = { [write = form.write] in value($0).map(write) }
  }
}

@resultBuilder
enum Properties<Owner> {
  static func buildExpression(_ property: Property<Owner>) -> Property<Owner> { property }
  static func buildBlock(_ properties: Property<Owner>...) -> [Property<Owner>] { properties }
}

extension JSONValue {
  /// In OpenAPI 3.0, `nullable` does not widen an enum, so that must list null, too.
  fileprivate var allowingNull: JSONValue {
    guard case .object(var members) = self else { return self }
    for place in members.indices where members[place].name == "enum" {
      if case .list(let cases) = members[place].value {
        members[place].value = .list(cases + [.null])
      }
    }
    return .object(members + [Member("nullable", .flag(true))])
  }
}
