// Small text files whose first line is the FNV-1a hash of the other lines, in decimal digits.

package import AionLog
import AionModel

extension LogDirectory {
  /// The lines after the hash; nil if the file is missing or corrupt.
  package func checkedLines(of name: String) -> [String]? {
    // Far above the size of any such file.
    let bytes = (try? smallFile(name, limit: ByteCount.mebibytes(64).bytes)) ?? []
    let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
    let content = Array(lines.dropFirst())
    return lines.first == Self.hash(of: content) ? content : nil
  }

  /// Replaces the file atomically.
  ///
  /// - Parameter lines: Gets the birth that the new file will have.
  func writeCheckedLines(as name: String, _ lines: (DirectoryMark?) -> [String]) throws(LogFault) {
    let temporary = name + ".tmp"
    try? remove(temporary)
    try writeAtomically(as: name, through: temporary) { _ in
      let content = lines(birth(of: temporary))
      return Array((([Self.hash(of: content)] + content).joined(separator: "\n") + "\n").utf8)
    }
  }

  private static func hash(of lines: [String]) -> String {
    String(fnv1a(lines.joined(separator: "\n").utf8))
  }
}
