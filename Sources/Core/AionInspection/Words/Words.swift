import AionLog
package import AionModel

/// The text in quotation marks, with control characters escaped.
package func quoted(_ text: String) -> String { "\"" + escaped(text) + "\"" }

/// Escapes control characters, so that the text stays on one line and a terminal does not obey
/// them.
package func escaped(_ text: String) -> String {
  guard !text.utf8.allSatisfy({ $0 >= 0x20 && $0 < 0x7F && $0 != 0x5C && $0 != 0x22 }) else {
    return text
  }
  return text.unicodeScalars.map(\.inQuotes).joined()
}

extension [String] {
  /// `a`, `a and b`, `a, b and c`
  package var listed: String {
    guard count > 1, let last else { return first ?? "" }
    return dropLast().joined(separator: ", ") + " and " + last
  }
}

/// `1,234,567`
package func grouped(_ number: some BinaryInteger) -> String {
  let digits = String(number)
  var text = ""
  for (place, digit) in digits.enumerated() {
    let left = digits.count - place
    if place > 0, left.isMultiple(of: 3), digits.prefix(place) != "-" { text.append(",") }
    text.append(digit)
  }
  return text
}

extension LogIndex {
  /// `1,234,567`
  package var words: String { grouped(rawValue) }
}

/// `1 entry`, `1,234 entries`
package func counted(_ number: some BinaryInteger, _ one: String, _ many: String) -> String {
  number == 1 ? "1 \(one)" : "\(grouped(number)) \(many)"
}

extension ClosedRange<LogIndex> {
  /// `12` or `12 to 15`
  package var words: String {
    lowerBound == upperBound
      ? lowerBound.words : "\(lowerBound.words) to \(upperBound.words)"
  }
}

extension ClosedRange<LogIndex> {
  /// `entry 12` or `entries 12 to 15`
  var entryWords: String { (lowerBound == upperBound ? "entry " : "entries ") + words }
}

/// The clause after lost entries that says what is known of them.
func lossWords(isCommitted: Bool, isOne: Bool) -> String {
  guard isCommitted else { return "which may have been acknowledged" }
  return isOne ? "which was committed" : "which were committed"
}

extension LogReach {
  /// The entries that a log lacks if it ends with the entry `last`; nil if it lacks none.
  func missingEntries(after last: LogIndex) -> String? {
    let acknowledged = ", which may have been acknowledged"
    guard let lost = lost(after: last) else {
      return isClosed ? nil : "entries after \(last.words)" + acknowledged
    }
    return lost.entryWords + (isClosed ? "" : " and perhaps later ones") + acknowledged
  }
}
