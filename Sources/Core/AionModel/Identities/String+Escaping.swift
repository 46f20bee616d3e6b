extension String {
  /// Replaces each occurrence of one scalar, for quoting and escaping.
  ///
  /// `replacing(_:with:)` compares characters, and so misses a quote that a combining mark follows.
  /// A shell or a parser of SQL reads bytes, and would end the quoted text there.
  package func escaping(_ special: Unicode.Scalar, as replacement: String) -> String {
    var escaped = ""
    for scalar in unicodeScalars {
      if scalar == special { escaped += replacement } else { escaped.unicodeScalars.append(scalar) }
    }
    return escaped
  }
}
