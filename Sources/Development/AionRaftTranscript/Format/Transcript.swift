import AionText

/// An interaction file: blocks of a command, `----` and the text that it prints, with comments
/// and blank lines between them.
///
/// A block ends at a blank line. If its text has blank lines, a second `----` follows the first,
/// and two more end the block.
public struct Transcript: Sendable {
  /// All parts of the file, in order.
  public var parts: [Part]

  /// A part of the file.
  public enum Part: Sendable {
    /// A comment or a blank line, unchanged.
    case between(String)
    case block(Block)
  }

  /// A command with its expected output.
  public struct Block: Sendable {
    /// The number of the command's line in the file, from 1.
    public var line: Int
    public var command: String
    /// The lines below the command.
    public var input: [String]
    public var expected: [String]
  }

  /// Reads a file in UTF-8, with any line ends.
  ///
  /// - Throws: `TranscriptError`, or a fault with the first line that is not text.
  public init(file: [UInt8]) throws {
    try self.init(lines: try LineReader.lines(of: file).map(\.text))
  }

  public init(parsing text: String) throws(TranscriptError) {
    var lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    if lines.last == "" { lines.removeLast() }
    try self.init(lines: lines)
  }

  private init(lines: [String]) throws(TranscriptError) {
    let lines = lines.map { $0.withoutBlanksAtEnd == "----" ? "----" : $0 }
    parts = []
    var place = 0
    while place < lines.count {
      if lines[place].isBlank || lines[place].hasPrefix("#") {
        parts.append(.between(lines[place]))
        place += 1
      } else {
        parts.append(.block(try Transcript.block(in: lines, at: &place)))
      }
    }
  }

  private static func block(
    in lines: [String], at place: inout Int
  ) throws(TranscriptError) -> Block {
    var block = Block(line: place + 1, command: lines[place], input: [], expected: [])
    place += 1
    while place < lines.count, lines[place] != "----" {
      block.input.append(lines[place])
      place += 1
    }
    guard place < lines.count else { throw .missingSeparator(line: block.line) }
    place += 1
    let isFenced = place < lines.count && lines[place] == "----"
    if isFenced { place += 1 }
    while place < lines.count {
      if isFenced, lines[place...].starts(with: ["----", "----"]) {
        place += 2
        break
      }
      if !isFenced, lines[place].isBlank { break }
      block.expected.append(lines[place])
      place += 1
    }
    return block
  }

  public var blocks: [Block] {
    parts.compactMap { part in
      if case .block(let block) = part { return block }
      return nil
    }
  }

  /// The file's text.
  public var text: String {
    parts.map { part in
      switch part {
      case .between(let line): line + "\n"
      case .block(let block): block.text
      }
    }.joined()
  }
}

extension Transcript.Block {
  fileprivate var text: String {
    let isFenced = expected.contains(where: \.isBlank)
    let fence = isFenced ? ["----", "----"] : []
    let lines = [command] + input + (isFenced ? fence : ["----"]) + expected + fence
    return lines.joined(separator: "\n") + "\n"
  }
}

extension String {
  var isBlank: Bool { allSatisfy(\.isWhitespace) }

  /// The text without white space at its end.
  var withoutBlanksAtEnd: String {
    guard let last = lastIndex(where: { !$0.isWhitespace }) else { return "" }
    return String(self[...last])
  }
}

/// An error in a transcript. An input that a member refuses is none: the transcript shows it.
public enum TranscriptError: Error, Hashable, Sendable, CustomStringConvertible {
  case missingSeparator(line: Int)
  case unknownCommand(String)
  case badArguments(command: String, String)

  public var description: String {
    switch self {
    case .missingSeparator(let line): "line \(line): no ---- after the command"
    case .unknownCommand: "unknown command"
    case .badArguments(let command, let complaint): "\(command): \(complaint)"
    }
  }
}
