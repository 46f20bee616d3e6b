extension Sequence<String> {
  /// The first two that differ only in letter case, which is nearly always a slip.
  package var caseTwins: (String, String)? {
    var seen: [String: String] = [:]
    for text in Set(self).sorted() {
      if let twin = seen.updateValue(text, forKey: text.lowercased()) { return (twin, text) }
    }
    return nil
  }
}
