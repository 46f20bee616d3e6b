/// Reads a stream of UTF-8 line by line, with the line ends of any editor or system.
///
///     var reader = LineReader()
///     reader.append(bytes)
///     reader.finish()
///     while let line = try reader.next() { … }
///
/// | in the file                       | is read as                                       |
/// |-----------------------------------|--------------------------------------------------|
/// | LF, CR LF, CR                     | the end of a line; the last one may lack it      |
/// | U+FEFF at the beginning of a line | nothing; `cat` leaves one where files are joined |
/// | NUL, and bytes that are not UTF-8 | a `TextFault` with the line                      |
package struct LineReader: Sendable {
  /// The next line begins at `begin`.
  private var text: [UInt8] = []
  private var begin = 0
  /// The bytes before this place have no line end.
  private var searched = 0
  private var number = 0
  private var isFinished = false
  private let longestLine: Int
  private var takesAnyBytes = false

  /// - Parameter longestLine: In bytes of UTF-8; a longer line is refused.
  package init(longestLine: Int = .max) { self.longestLine = longestLine }

  /// Takes the next bytes of the file, cut anywhere.
  package mutating func append(_ bytes: ArraySlice<UInt8>) {
    text.removeFirst(begin)
    searched -= begin
    begin = 0
    text += bytes
  }

  /// Call this after the last bytes.
  package mutating func finish() { isFinished = true }

  /// The next line; nil when more bytes are needed, or there are no more.
  package mutating func next() throws(TextFault) -> TextLine? {
    searched = text[searched...].firstIndex { $0 == lineFeed || $0 == carriageReturn } ?? text.count
    guard searched - begin <= longestLine else {
      throw TextFault(line: number + 1, reason: .tooLong(bytes: longestLine))
    }
    guard isFinished ? begin < text.count : hasWholeEnd else { return nil }
    let line = text[begin..<searched]
    begin = min(text.count, searched + (isAtPair ? 2 : 1))
    searched = begin
    number += 1
    return try checked(line.starts(with: mark) ? line.dropFirst(mark.count) : line)
  }

  private var isAtPair: Bool {
    searched + 1 < text.count && text[searched] == carriageReturn && text[searched + 1] == lineFeed
  }

  /// A carriage return that is the last byte so far may be the first half of CR LF.
  private var hasWholeEnd: Bool {
    let rest = text[searched...]
    return rest.first == lineFeed || rest.count > 1
  }

  private func checked(_ line: ArraySlice<UInt8>) throws(TextFault) -> TextLine {
    if takesAnyBytes { return TextLine(number: number, bytes: line) }
    if number == 1, line.starts(with: [0xFF, 0xFE]) || line.starts(with: [0xFE, 0xFF]) {
      throw TextFault(line: number, reason: .utf16)
    }
    if line.allSatisfy({ $0 > 0 && $0 < 0x80 }) { return TextLine(number: number, bytes: line) }
    guard !line.contains(0) else { throw TextFault(line: number, reason: .nul) }
    guard String(validating: line, as: UTF8.self) != nil else {
      throw TextFault(line: number, reason: .notUTF8)
    }
    return TextLine(number: number, bytes: line)
  }
}

extension LineReader {
  /// All lines of a file.
  package static func lines(of file: [UInt8]) throws(TextFault) -> [TextLine] {
    try lines(of: file, takingAnyBytes: false)
  }

  /// The file with line feeds between its lines. Bytes that are no text stay as they are.
  static func normalized(_ file: [UInt8]) -> [UInt8] {
    let lines = (try? lines(of: file, takingAnyBytes: true)) ?? []
    return Array(lines.map(\.bytes).joined(separator: [lineFeed]))
  }

  private static func lines(of file: [UInt8], takingAnyBytes: Bool) throws(TextFault) -> [TextLine]
  {
    var reader = LineReader()
    reader.takesAnyBytes = takingAnyBytes
    reader.append(file[...])
    reader.finish()
    var lines: [TextLine] = []
    while let line = try reader.next() { lines.append(line) }
    return lines
  }

  /// The first line that is not text; nil if all are. It explains the errors of other readers, such
  /// as that of JSON, which do not name the line.
  package static func fault(in file: [UInt8]) -> TextFault? {
    do throws(TextFault) { _ = try lines(of: file) } catch { return error }
    return nil
  }
}

private let lineFeed = UInt8(ascii: "\n")
private let carriageReturn = UInt8(ascii: "\r")
/// U+FEFF.
private let mark: [UInt8] = [0xEF, 0xBB, 0xBF]
