import AionModel
import AionText

/// The values of a request, by name. A reader that runs on one without a request declares what it
/// would read, so that the OpenAPI file cannot differ from the code.
final class Fields {
  private enum Given { case json(ParsedJSON.Content), text(String) }

  /// Nil while a reader is being described.
  private var given: [String: Given]?
  private(set) var declared: [Declared] = []

  init() {}

  /// - Parameter texts: The parameters of path and query.
  init(_ members: [ParsedJSON.Member], texts: [(name: String, value: String)] = []) throws {
    given = [:]
    for (name, value) in members.map({ ($0.name, Given.json($0.value.content)) })
      + texts.map({ ($0.name, .text($0.value)) })
    {
      // Letting one value win would ignore the other, and a body could override its own path.
      guard given?.updateValue(value, forKey: name) == nil else {
        throw Problem.invalid("\(Self.shown(name)) is given twice")
      }
    }
  }

  convenience init(body: [UInt8], texts: [(name: String, value: String)]) throws {
    guard !body.isEmpty else {
      try self.init([], texts: texts)
      return
    }
    let content: ParsedJSON.Content
    do throws(JSONFault) {
      // Some tools on Windows begin UTF-8 with a byte-order mark.
      let start = body.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0
      content = try ParsedJSON(line: body[start...], deepest: APILimits.nesting).content
    } catch {
      throw Problem(400, "22032", "the body is no JSON in UTF-8: \(error)")
    }
    guard case .object(let members) = content else {
      throw Problem.invalid("the body must be an object")
    }
    try self.init(members, texts: texts)
  }

  /// For a second reader, because reading a value removes it.
  func copy() -> Fields {
    let copy = Fields()
    copy.given = given
    return copy
  }

  /// Whether the request has this member as `null`. Ask before you take it.
  func isNull(_ name: String) -> Bool {
    if case .json(.null)? = given?[name] { true } else { false }
  }

  /// A value that must be given.
  func need<Value>(_ name: String, _ form: Form<Value>, _ help: String? = nil) throws -> Value {
    guard
      let value = try find(name, form, help, isRequired: true) ?? (given == nil ? form.sample : nil)
    else {
      throw Problem.invalid("\"\(name)\" is missing: \(form.expected)")
    }
    return value
  }

  /// A value that may be left out.
  func take<Value>(_ name: String, _ form: Form<Value>, _ help: String? = nil) throws -> Value? {
    try find(name, form, help, isRequired: false)
  }

  /// Bytes that are given under one of three names: that of the escaped form in answers, as text,
  /// or in base64.
  ///
  /// - Parameter standard: Nil if they must be given.
  func bytes(
    _ escaped: String, text: String, base64: String, standard: [UInt8]? = nil
  ) throws -> [UInt8] {
    // Nobody can tell whether a backslash is meant as an escape. In JSON with "C:\\new", to take
    // it as one would store a line break.
    var plain = Form<[UInt8]>.bytes
    plain.expected = "a string"
    plain.read = { content in
      guard case .text(let given) = content else { return nil }
      guard given.utf8.contains(UInt8(ascii: "\\")) else { return Array(given.utf8) }
      throw Problem.invalid(
        "\"\(escaped)\" has a backslash; send it as \"\(text)\" or \"\(base64)\", which are stored "
          + "as they are")
    }
    let found = [
      try take(escaped, plain, "Refused if it has a backslash; prefer \(text) or \(base64)."),
      try take(text, .text, "It is stored as UTF-8, and has no escapes.").map { Array($0.utf8) },
      try take(base64, .base64),
    ].compactMap(\.self)
    guard found.count <= 1, let bytes = found.first ?? standard ?? (given == nil ? [] : nil) else {
      throw Problem.invalid("give one of \"\(text)\", \"\(base64)\" and \"\(escaped)\"")
    }
    return bytes
  }

  /// Refuses what nobody has read: it may be a misspelled precondition.
  func finish() throws {
    // The least name, so that the message does not depend on the order of a dictionary.
    guard let name = given?.keys.min() else { return }
    throw Problem.invalid("\(Self.shown(name)) is unknown here; /v1/openapi.json has the names")
  }

  private func find<Value>(
    _ name: String, _ form: Form<Value>, _ help: String?, isRequired: Bool
  ) throws -> Value? {
    guard given != nil else {
      declared.append(Declared(name: name, schema: form.schema, isRequired: isRequired, help: help))
      return nil
    }
    let content: ParsedJSON.Content
    switch given?.removeValue(forKey: name) {
    // Generated clients write null for the optional members that they leave out.
    case nil, .json(.null): return nil
    case .json(let json): content = json
    case .text(let text) where form.schema["type"] == .text("integer"): content = .number(text)
    case .text(let text) where form.schema["type"] == .text("boolean"):
      content = Bool(text).map { .flag($0) } ?? .null
    case .text(let text): content = .text(text)
    }
    guard let value = try form.read(content) else {
      throw Problem.invalid("\"\(name)\" must be \(form.expected)")
    }
    return value
  }

  /// The name comes from the client, and may be as long as the body.
  private static func shown(_ name: String) -> String { "\"\(name.cut(to: ByteCount(64)))\"" }
}
