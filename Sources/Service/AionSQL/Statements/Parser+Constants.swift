extension Parser {
  /// Parses a `SELECT` of literals and session functions.
  ///
  /// - Returns: nil for any other `SELECT`, without consuming a token.
  mutating func constants() -> [Constant]? {
    let start = self
    advance()
    var constants: [Constant] = []
    repeat {
      guard constants.count < Compiler.mostColumns, var constant = constant() else {
        self = start
        return nil
      }
      if accept("as") || !isAtEnd, let name = try? name() { constant.name = name }
      constants.append(constant)
    } while accept(sign: ",")
    if isAtEnd || isAt(sign: ";") { return constants }
    self = start
    return nil
  }

  private mutating func constant() -> Constant? {
    if let (text, type) = literal() {
      return Constant(name: "?column?", value: .literal(text, type))
    }
    if accept("pg_catalog"), !accept(sign: ".") { return nil }
    guard case .word(let word) = token.kind, let function = SessionFunction(rawValue: word) else {
      return nil
    }
    advance()
    var arguments: [String] = []
    if accept(sign: "(") {
      while case let (text?, _)? = literal() {
        arguments.append(text)
        if !accept(sign: ",") { break }
      }
      guard accept(sign: ")") else { return nil }
    } else if !function.isWord {
      return nil
    }
    guard function.arguments.contains(arguments.count) else { return nil }
    return Constant(name: word, value: .call(function, arguments))
  }

  /// - Returns: The text, which is nil for null, and the type.
  private mutating func literal() -> (String?, SQLType)? {
    if accept("null") { return (nil, .text) }
    if accept("true") { return ("t", .bool) }
    if accept("false") { return ("f", .bool) }
    if let text = try? string() { return (text, .text) }
    let start = self
    guard let number = try? wholeNumber() else {
      self = start
      return nil
    }
    return ("\(number)", Int32(exactly: number) == nil ? .int8 : .int4)
  }
}
