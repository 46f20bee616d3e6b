import AionText

/// An argument or an answer of an operation: a JSON value, without objects and without fractions.
public enum HistoryValue: Hashable, Sendable, CustomStringConvertible {
  case nothing
  case flag(Bool)
  case number(Int64)
  case text(String)
  case list([HistoryValue])

  /// As in JSON.
  public var description: String { json.description }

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
  public init(integerLiteral value: Int64) { self = .number(value) }

  public init(stringLiteral value: String) { self = .text(value) }

  public init(booleanLiteral value: Bool) { self = .flag(value) }

  public init(arrayLiteral elements: HistoryValue...) { self = .list(elements) }
}
