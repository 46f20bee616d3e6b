import AionCatalog

/// Writes the author and the cause of a batch. The text is reused as long as both stay the same.
struct OriginText {
  private var last: ChangeOrigin?
  private var words: [UInt8] = []

  mutating func write(_ origin: ChangeOrigin, to bytes: inout [UInt8]) {
    if origin != last {
      last = origin
      words = Array(origin.words.utf8)
    }
    bytes.append(contentsOf: words)
  }
}
