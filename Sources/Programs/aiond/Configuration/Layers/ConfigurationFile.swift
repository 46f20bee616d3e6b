import AionFiles
import AionModel
import AionText

/// A configuration file as texts by key. The forms of the settings check the values later.
struct ConfigurationFile {
  private static let byteLimit = 1 << 20
  /// Each key repeats the names of the objects around it, so long ones would fill the memory.
  private static let keyLimit = 256

  private let path: String
  private(set) var values: [String: String] = [:]
  /// The line of each key in `values`.
  private var lines: [String: Int] = [:]

  init(path: String) throws(ConfigurationFileFault) {
    self.path = path
    let bytes = try bytes()
    let root: ParsedJSON
    do { root = try ParsedJSON(file: bytes) } catch { throw fault("\(error)") }
    try addMembers(of: root, below: "")
  }

  private func bytes() throws(ConfigurationFileFault) -> [UInt8] {
    do { return try TextFile.utf8(of: path, atMost: ByteCount(Self.byteLimit)) } catch {
      guard case .unreadable(_, let number) = error else {
        throw fault("it is too long; of its bytes at most \(Self.byteLimit) are read")
      }
      throw fault(SystemError(number).description.lowercased())
    }
  }

  /// `"a.b"` and the key `b` in the object `a` are the same.
  private mutating func addMembers(
    of object: ParsedJSON, below prefix: String
  ) throws(ConfigurationFileFault) {
    guard case .object(let members) = object.content else {
      throw fault("it is not one object in braces")
    }
    if let (member, first) = object.repeatedName {
      throw twice(prefix + member.name, in: member.line, after: first)
    }
    for member in members {
      let key = prefix + member.name
      guard key.utf8.count <= Self.keyLimit else {
        throw fault("line \(member.line): the key is longer than \(Self.keyLimit) bytes")
      }
      switch member.value.content {
      case .null: break
      case .object: try addMembers(of: member.value, below: key + ".")
      case .list(let elements): try add(elements, as: key, in: member.line)
      case .flag, .number, .text: try add([member.value], as: key, in: member.line)
      }
    }
  }

  private mutating func add(
    _ elements: [ParsedJSON], as key: String, in line: Int
  ) throws(ConfigurationFileFault) {
    if let first = lines.updateValue(line, forKey: key) { throw twice(key, in: line, after: first) }
    let texts = elements.compactMap(\.settingText)
    guard texts.count == elements.count else {
      throw fault("the list \(key) has something other than texts, numbers and flags in it")
    }
    values[key] = texts.joined(separator: ",")
  }

  private func twice(_ key: String, in line: Int, after first: Int) -> ConfigurationFileFault {
    fault("line \(line): \(key) stands twice, before in line \(first)")
  }

  private func fault(_ reason: String) -> ConfigurationFileFault {
    ConfigurationFileFault(path: path, reason: reason.withoutControls)
  }
}

/// Why a configuration file cannot be used.
package struct ConfigurationFileFault: Error, Hashable, Sendable, CustomStringConvertible {
  package let path: String
  package let reason: String

  package var description: String { "the configuration in \(path) cannot be read: \(reason)" }
}

extension ParsedJSON {
  /// A text, flag or number as a flag of the command line has it: `1e3` and `0x3E8` are `1000`.
  fileprivate var settingText: String? {
    switch content {
    case .text(let text): return text
    case .flag(let flag): return "\(flag)"
    case .number(let text):
      let parts = text.lowercased().split(separator: "x")
      if let whole = Int(parts.joined(), radix: parts.count > 1 ? 16 : 10) { return "\(whole)" }
      return Double(text).map { number in Int(exactly: number).map { "\($0)" } ?? "\(number)" }
    case .null, .list, .object: return nil
    }
  }
}
