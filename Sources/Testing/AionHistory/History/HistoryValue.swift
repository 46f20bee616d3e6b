import AionText

/// An argument or an answer of an operation: a JSON value, without objects and without fractions.
package enum HistoryValue: Hashable, Sendable, CustomStringConvertible {
  case nothing
  case flag(Bool)
  case number(Int64)
  case text(String)
  case list([HistoryValue])

  /// As in JSON.
  package var description: String { json.description }

  var json: JSONValue {
    switch self {
    case .nothing: .null
    case .flag(let flag): .flag(flag)
    case .number(let number): .number(number)
    case .text(let text): .text(text)
    case .list(let elements): .list(elements.map(\.json))
    }
  }
}

extension HistoryValue: ExpressibleByIntegerLiteral, ExpressibleByStringLiteral,
  ExpressibleByBooleanLiteral, ExpressibleByArrayLiteral
{
  package init(integerLiteral value: Int64) { self = .number(value) }

  package init(stringLiteral value: String) { self = .text(value) }

  package init(booleanLiteral value: Bool) { self = .flag(value) }

  package init(arrayLiteral elements: HistoryValue...) { self = .list(elements) }
}
