// A query can be cancelled only between function calls, so no function may take quadratic time, as
// SQLite's `instr`, `replace` and `trim` do.

extension String {
  /// Finds non-overlapping occurrences of `part` in linear time (Knuth, Morris and Pratt). An empty
  /// part never matches.
  ///
  /// - Parameter found: Receives the byte offset, and returns whether to continue.
  func search(_ part: String, found: (Int) -> Bool) {
    let part = Array(part.utf8)
    guard !part.isEmpty else { return }
    // For each prefix of `part`, the length of its longest proper prefix that is also a suffix.
    var borders = [0]
    func extended(_ length: Int, by byte: UInt8) -> Int {
      var length = length
      while length > 0, part[length] != byte { length = borders[length - 1] }
      return part[length] == byte ? length + 1 : 0
    }
    for byte in part.dropFirst() { borders.append(extended(borders[borders.count - 1], by: byte)) }
    var length = 0
    for (place, byte) in utf8.enumerated() {
      length = extended(length, by: byte)
      guard length == part.count else { continue }
      guard found(place + 1 - length) else { return }
      length = 0
    }
  }

  /// An empty separator yields the whole text.
  func split(on separator: String) -> [String] {
    let bytes = Array(utf8)
    var (parts, start) = ([String](), 0)
    search(separator) { place in
      parts.append(String(decoding: bytes[start..<place], as: UTF8.self))
      start = place + separator.utf8.count
      return true
    }
    return parts + [String(decoding: bytes[start...], as: UTF8.self)]
  }

  func replaced(_ part: String, by other: String) throws(PostgresError) -> String {
    let bytes = Array(utf8)
    var (result, start) = ([UInt8](), 0)
    search(part) { place in
      result += bytes[start..<place]
      result += other.utf8
      start = place + part.utf8.count
      return result.count <= QueryRun.longestValue
    }
    result += bytes[start...]
    guard result.count <= QueryRun.longestValue else { throw .tooLong }
    return String(decoding: result, as: UTF8.self)
  }
}
