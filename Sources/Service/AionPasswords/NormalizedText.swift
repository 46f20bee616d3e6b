extension StringProtocol {
  /// Whether SASLprep (RFC 4013) leaves the password unchanged.
  ///
  /// PostgreSQL's clients and servers map some characters and normalize the rest to NFKC. This
  /// check is conservative: it also rejects a few texts that they would not change.
  package var isNormalized: Bool {
    var last = Unicode.CanonicalCombiningClass.notReordered
    return unicodeScalars.allSatisfy { scalar in
      let own = scalar.properties.canonicalCombiningClass
      defer { last = own }
      return (own == .notReordered || own >= last) && scalar.isItsOwnForm
    }
  }
}

extension Unicode.Scalar {
  /// Whether normalization keeps the scalar and never composes it with the preceding one.
  fileprivate var isItsOwnForm: Bool {
    guard !isASCII else { return true }
    guard !Self.joining.contains(where: { $0.contains(value) }) else { return false }
    // SASLprep maps this space and this hyphen, although NFKC keeps them.
    guard value != 0x1680, value != 0x1806 else { return false }
    // The standard library only reports the combined effect of NFKC and case folding.
    guard properties.changesWhenNFKCCaseFolded else { return true }
    let small = properties.lowercaseMapping
    return "ßẞςİ".unicodeScalars.contains(self)
      || small.uppercased().unicodeScalars.elementsEqual([self])
        && !small.unicodeScalars.contains { $0.properties.changesWhenNFKCCaseFolded }
  }

  /// Scalars that may compose with the preceding one, such as accents and Hangul jamo.
  private static let joining: [ClosedRange<UInt32>] = [
    0x0300...0x0345, 0x0653...0x0655, 0x093C...0x093C, 0x09BE...0x09BE, 0x09D7...0x09D7,
    0x0B3E...0x0B3E, 0x0B56...0x0B57, 0x0BBE...0x0BBE, 0x0BD7...0x0BD7, 0x0C56...0x0C56,
    0x0CC2...0x0CC2, 0x0CD5...0x0CD6, 0x0D3E...0x0D3E, 0x0D57...0x0D57, 0x0DCA...0x0DDF,
    0x102E...0x102E, 0x1160...0x11FF, 0x1B35...0x1B35, 0x3099...0x309A, 0x110BA...0x110BA,
    0x11127...0x11127, 0x1133E...0x11357, 0x113B8...0x113C9, 0x114B0...0x114BD,
    0x115AF...0x115AF, 0x11930...0x11930, 0x1611E...0x16129, 0x16D67...0x16D67,
  ]
}
