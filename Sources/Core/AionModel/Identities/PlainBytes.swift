// A value for programs that do not know our escapes. It has exactly one of the two forms.

extension [UInt8] {
  /// Nil unless it is UTF-8 without NUL, which C and PostgreSQL do not take as text.
  package var plainText: String? { contains(0) ? nil : String(validating: self, as: UTF8.self) }

  /// Nil if there is a `plainText`.
  package var unlessText: [UInt8]? { plainText == nil ? self : nil }
}
