/// Why a value is refused. The text is nil if the value is simply not an allowed one.
package struct ValueComplaint: Error {
  package let text: String?

  package init(_ text: String? = nil) { self.text = text }
}

/// How a value is written and read.
package struct ValueForm<Value: Sendable>: Sendable {
  /// The allowed values in words, for a refusal: `a whole number from 1 to 64`.
  package let allowed: String
  /// The same in short, for help and tables: `1 to 64`.
  package let brief: String
  /// Reads a value from a text without white space around it.
  package private(set) var parse: @Sendable (String) throws(ValueComplaint) -> Value
  /// Checks a value that a program has set, by the rules of `requiring`.
  package private(set) var check: @Sendable (Value) throws(ValueComplaint) -> Void = { _ in }
  /// Writes a value so that `parse` can read it.
  package let written: @Sendable (Value) -> String

  /// - Parameter brief: nil: the same as `allowed`.
  package init(
    allowed: String, brief: String? = nil,
    parse: @escaping @Sendable (String) throws(ValueComplaint) -> Value,
    written: @escaping @Sendable (Value) -> String
  ) {
    self.allowed = allowed
    self.brief = brief ?? allowed
    self.parse = parse
    self.written = written
  }

  /// The form for only some of its values.
  ///
  /// - Parameter reason: Says more about a refused value than `allowed` does.
  package func requiring(
    _ isAllowed: @escaping @Sendable (Value) -> Bool,
    reason: @escaping @Sendable (Value) -> String? = { _ in nil }
  ) -> Self {
    var form = self
    form.check = { [check] value throws(ValueComplaint) in
      try check(value)
      guard isAllowed(value) else { throw ValueComplaint(reason(value)) }
    }
    form.parse = { [parse, check = form.check] text throws(ValueComplaint) in
      let value = try parse(text)
      try check(value)
      return value
    }
    return form
  }
}

extension String {
  /// The text without white space around it.
  package var trimmed: String {
    let start = drop { $0.isWhitespace }
    return String(start.reversed().drop { $0.isWhitespace }.reversed())
  }

  /// The items of a list, without white space around them. A separator after the last item is
  /// allowed.
  package func items(separatedBy separator: Character) -> [String] {
    var items = split(separator: separator, omittingEmptySubsequences: false).map {
      String($0).trimmed
    }
    if items.last == "" { items.removeLast() }
    return items
  }

  /// The items of a setting's list, which commas separate. A comma or a semicolon after the last
  /// item is allowed.
  package var listItems: [String] {
    let text = trimmed
    return (text.last == ";" ? String(text.dropLast()) : text).items(separatedBy: ",")
  }

  /// `64 MiB` → (64, "MiB")
  package func numberAndUnit() throws(ValueComplaint) -> (Int, String) {
    let digits = prefix { $0.isASCII && $0.isNumber }
    guard let number = Int(digits) else { throw ValueComplaint() }
    return (number, String(dropFirst(digits.count)).trimmed)
  }
}
