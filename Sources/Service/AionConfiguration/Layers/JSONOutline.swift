import AionText

/// Finds two things in a JSON5 file that its decoder does not report: the line of an error, and
/// repeated keys, of which the decoder drops one. `"a.b"` and the key `b` in the object `a` are the
/// same.
struct JSONOutline {
  /// A problem and its line.
  struct Fault: Error, Hashable, CustomStringConvertible {
    var line: Int
    var reason: String

    var description: String { "line \(line): \(reason)" }
  }

  /// The first violation of JSON5; nil if none is found.
  private(set) var fault: Fault?
  /// The first key that occurs twice in an object, or that two ways of writing it give a value.
  private(set) var repeatedKey: Fault?
  /// The line of each key with a value that is no object.
  private var settings: [String: Int] = [:]

  private var scanner: JSONScanner
  private var containers: [Container] = []
  private var expected = Expected.value

  /// - Parameter file: The contents, in UTF-8, or in UTF-16 with its mark. In other encodings
  ///   nothing is found.
  init(of file: [UInt8]) {
    let lines = (try? LineReader.lines(of: file)) ?? []
    scanner = JSONScanner(text: Array(lines.map(\.bytes).joined(separator: [UInt8(ascii: "\n")])))
    do throws(Fault) {
      while let token = try scanner.next() { try take(token) }
      guard expected == .nothing else {
        throw Fault(line: max(1, lines.count), reason: "the file ends, and \(missing) is missing")
      }
    } catch {
      fault = error
    }
  }

  private mutating func take(_ token: JSONScanner.Token) throws(Fault) {
    let isEndExpected = expected == .member || expected == .element || expected == .separator
    switch token.kind {
    case .begin(let kind) where expected == .value || expected == .element:
      let isObject = kind == UInt8(ascii: "{")
      if !isObject { noteValue() }
      containers.append(Container(isObject: isObject, prefix: prefix))
      expected = containers.last?.next ?? .nothing
    case .end(let kind) where isEndExpected && containers.last?.end == kind:
      containers.removeLast()
      endValue()
    case .colon where expected == .colon: expected = .value
    case .comma where expected == .separator: expected = containers.last?.next ?? .nothing
    case .text(let key) where expected == .member, .word(let key) where expected == .member:
      note(key, in: token.line)
      expected = .colon
    case .text where expected == .value || expected == .element:
      noteValue()
      endValue()
    case .word(let word) where expected == .value || expected == .element:
      guard JSONScanner.isValue(word) else {
        throw Fault(line: token.line, reason: "a text stands in quotes, a word here is no value")
      }
      if word != "null" { noteValue() }
      endValue()
    default:
      throw Fault(line: token.line, reason: "\(missing) is missing before \(token)")
    }
  }

  private mutating func endValue() { expected = containers.isEmpty ? .nothing : .separator }

  private mutating func note(_ key: String, in line: Int) {
    let place = containers.count - 1
    containers[place].key = key
    let first = containers[place].lines.updateValue(line, forKey: key)
    report((containers[place].prefix ?? "") + key, in: line, after: first)
  }

  /// Takes note of a value that is no object.
  private mutating func noteValue() {
    guard let container = containers.last, let prefix = container.prefix, let key = container.key,
      let line = container.lines[key]
    else { return }
    report(prefix + key, in: line, after: settings.updateValue(line, forKey: prefix + key))
  }

  private mutating func report(_ key: String, in line: Int, after first: Int?) {
    guard let first, repeatedKey == nil else { return }
    repeatedKey = Fault(line: line, reason: "\(key) stands twice, before in line \(first)")
  }

  /// What stands before the keys of an object that begins now; nil in a list, and deeper than any
  /// setting is.
  private var prefix: String? {
    guard let container = containers.last else { return "" }
    guard containers.count < 16, let prefix = container.prefix, let key = container.key else {
      return nil
    }
    return prefix + key + "."
  }

  private var missing: String {
    let end = containers.last.map { String(UnicodeScalar($0.end)) } ?? ""
    return switch expected {
    case .value, .element: "a value"
    case .member: "a key or \(end)"
    case .colon: "a colon"
    case .separator: "a comma or \(end)"
    case .nothing: "the end of the file"
    }
  }

  /// The tokens that may come next.
  private enum Expected { case value, element, member, colon, separator, nothing }

  private struct Container {
    var isObject: Bool
    /// The keys around it, each with a dot; nil in a list, and deeper than any setting is.
    var prefix: String?
    /// The newest key.
    var key: String?
    /// The line of each key.
    var lines: [String: Int] = [:]

    var next: Expected { isObject ? .member : .element }
    var end: UInt8 { isObject ? UInt8(ascii: "}") : UInt8(ascii: "]") }
  }
}
