// A value for programs that do not know our escapes. It has exactly one of the two forms.

extension [UInt8] {
  /// Nil unless it is UTF-8 without NUL, which C and PostgreSQL do not take as text.
  package var plainText: String? {
    if isASCIIText { return String(decoding: self, as: UTF8.self) }
    return contains(0) ? nil : String(validating: self, as: UTF8.self)
  }

  /// Nil if there is a `plainText`.
  package var unlessText: [UInt8]? { isASCIIText || plainText != nil ? nil : self }

  /// True of most values, and much quicker to tell than whether they are UTF-8.
  private var isASCIIText: Bool { allSatisfy { $0 > 0 && $0 < 0x80 } }
}
