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
  private var isASCIIText: Bool { hasOnly(1...0x7F, without: 0) }

  /// Its loop has no branch, so the compiler tests many bytes at once.
  @inline(__always)
  func hasOnly(_ range: ClosedRange<UInt8>, without other: UInt8) -> Bool {
    withUnsafeBufferPointer { bytes in
      var misfits: UInt8 = 0
      for place in bytes.indices {
        misfits |= bytes[place] &- range.lowerBound > range.upperBound &- range.lowerBound ? 1 : 0
        misfits |= bytes[place] == other ? 1 : 0
      }
      return misfits == 0
    }
  }
}
