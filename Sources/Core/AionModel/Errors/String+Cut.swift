extension String {
  /// The text; if it is longer than `limit`, its beginning and an ellipsis.
  package func cut(to limit: ByteCount) -> String {
    guard utf8.count > limit.bytes else { return self }
    var length = 0
    let kept = prefix { character in
      length += character.utf8.count
      return length <= limit.bytes
    }
    return kept + "…"
  }
}
