package import AionModel
package import AionText

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// Text files that people write or hand over. A regular file may be UTF-8, or UTF-16 with its
/// byte-order mark. A pipe is a stream of UTF-8.
package enum TextFile {
  /// The maximum size of a list that people maintain, such as tokens and revoked certificates.
  package static let listLimit = ByteCount.mebibytes(16)
  /// The maximum size of a file with one token.
  package static let tokenLimit = ByteCount.kibibytes(64)

  /// - Parameter limit: A longer file is refused, and not read to its end.
  package static func lines(
    of path: String, atMost limit: ByteCount
  ) throws(TextFileFault) -> [TextLine] {
    let bytes = try utf8(of: path, atMost: limit)
    do throws(TextFault) { return try LineReader.lines(of: bytes) } catch {
      throw .notText(path: path, error)
    }
  }

  /// The line that has the token: the first one.
  package static func tokenLine(of path: String) throws(TextFileFault) -> TextLine {
    let line = try lines(of: path, atMost: tokenLimit).first
    guard let line, !line.words(atMost: 1).isEmpty else { throw .noToken(path: path) }
    return line
  }

  /// A file in PEM, with LF. Text around its blocks may be in any encoding, so bytes that are not
  /// UTF-8 stay as they are.
  package static func pem(of path: String) throws(TextFileFault) -> [UInt8] {
    let bytes = try utf8(of: path, atMost: listLimit)
    let lines = try? LineReader.lines(of: bytes)
    // The library takes no empty buffer.
    return lines.map { $0.flatMap { $0.bytes + newline } + newline } ?? bytes
  }

  private static let newline = Array("\n".utf8)

  /// The text of a small file. What Foundation cannot decode is returned as it is, so that
  /// `LineReader` can name the line.
  package static func utf8(
    of path: String, atMost limit: ByteCount
  ) throws(TextFileFault) -> [UInt8] {
    var encoding = String.Encoding.utf8
    guard let size = SystemFile.size(ofRegular: path), size <= limit.bytes,
      let text = try? String(contentsOfFile: path, usedEncoding: &encoding)
    else { return try bytes(of: path, atMost: limit) }
    return Array(text.utf8)
  }

  /// The contents of a file, up to its end rather than its size: a pipe has no size.
  package static func bytes(
    of path: String, atMost limit: ByteCount
  ) throws(TextFileFault) -> [UInt8] {
    let bytes: [UInt8]
    do { bytes = try SystemFile.contents(of: path, stoppingAbove: limit.bytes) } catch {
      throw .unreadable(path: path, errno: error.number)
    }
    guard bytes.count <= limit.bytes else { throw .tooLong(path: path, limit: limit) }
    return bytes
  }

  /// Reads a file to its end, or until `body` returns false.
  package static func forEachChunk(
    of path: String, _ body: (ArraySlice<UInt8>) -> Bool
  ) throws(TextFileFault) {
    do { try SystemFile.forEachChunk(of: path, body) } catch {
      throw .unreadable(path: path, errno: error.number)
    }
  }
}

/// Why a text file cannot be used.
package enum TextFileFault: Error, Hashable, Sendable, CustomStringConvertible {
  case unreadable(path: String, errno: Int32)
  case tooLong(path: String, limit: ByteCount)
  case notText(path: String, TextFault)
  case noToken(path: String)

  package var description: String {
    switch self {
    case .unreadable(let path, let errno):
      "cannot read \(path): \(SystemError(errno).description.lowercased())"
    case .tooLong(let path, let limit): "\(path) is longer than \(limit), the most that is read"
    case .notText(let path, let fault): "\(path), \(fault)"
    case .noToken(let path): "the first line of \(path) is no token"
    }
  }
}
