import AionOutput
import ArgumentParser

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// A user's contexts, which are connection settings by name, in one file (Docs/Operations.md).
struct ContextFile {
  private struct Contents: Codable {
    var current: String?
    /// Settings by their `ConnectionSettings.Name`.
    var contexts: [String: [String: String]] = [:]
  }

  /// Empty if there is no place for the file.
  let path: String
  private var contents = Contents()

  /// Reads the file. A missing file has no contexts.
  ///
  /// - Throws: `ValidationError` if the file cannot be read.
  init(environment: [String: String] = ProcessInfo.processInfo.environment) throws {
    func value(_ name: String) -> String? { environment[name].flatMap { $0.isEmpty ? nil : $0 } }
    let settings = value("XDG_CONFIG_HOME") ?? value("HOME").map { "\($0)/.config" }
    path = value("AIONCTL_CONTEXTS") ?? settings.map { "\($0)/aionctl/contexts.json" } ?? ""
    guard FileManager.default.fileExists(atPath: path) else { return }
    var data = Data()
    do {
      data = try Data(contentsOf: URL(filePath: path))
      contents = try JSONDecoder().decode(Contents.self, from: data)
      warnOfReaders()
    } catch is DecodingError {
      let line = ContextSyntax.faultyLine(in: [UInt8](data)).map { ", line \($0)" } ?? ""
      throw ValidationError(
        #"\#(path)\#(line) is not {"contexts": {"NAME": {"servers": "host:port", …}}}; correct it"#)
    } catch {
      throw ValidationError("cannot read \(path): \(error.reason)")
    }
  }

  var names: [String] { contents.contexts.keys.sorted() }

  /// The default context.
  var current: String? { contents.current }

  /// - Throws: `ValidationError` if there is no such context, or its settings are invalid.
  func context(_ name: String) throws -> ConnectionSettings {
    guard let values = contents.contexts[name] else {
      throw ValidationError(
        "there is no context '\(name)' in \(path); "
          + (names.isEmpty
            ? "aionctl context set makes one" : "there are \(names.joined(separator: ", "))"))
    }
    let known = ConnectionSettings.Name.allCases.map(\.rawValue)
    if let strange = values.keys.sorted().first(where: { !known.contains($0) }) {
      throw ValidationError(
        "\(path): context '\(name)' has '\(strange)'; there are \(known.joined(separator: ", "))")
    }
    let folder = URL(filePath: path).deletingLastPathComponent()
    return try ConnectionSettings(
      { setting in
        values[setting.rawValue].map { value in
          setting.isFile ? URL(filePath: value, relativeTo: folder).absolutePath : value
        }
      }, { "\(path), context '\(name)', \($0.rawValue)" })
  }

  /// Warns if other users can read a token in the file.
  private func warnOfReaders() {
    let hasToken = contents.contexts.values.contains { $0["token"] != nil }
    guard hasToken, (NamedFile.permissions(of: path) ?? 0) & 0o077 != 0 else { return }
    StandardError.print(
      "aionctl: \(path) has a token, and not only its owner can read it: chmod 600 \(path)")
  }
}

// MARK: - Changing it

extension ContextFile {
  /// Replaces a context, or removes it if `settings` is nil.
  mutating func set(_ name: String, to settings: ConnectionSettings?) {
    contents.contexts[name] = settings.map { settings in
      let values = ConnectionSettings.Name.allCases.compactMap { setting in
        settings.value(of: setting).map { value in
          (setting.rawValue, setting.isFile ? URL(filePath: value).absolutePath : value)
        }
      }
      return Dictionary(uniqueKeysWithValues: values)
    }
    if settings == nil, current == name { contents.current = nil }
  }

  mutating func use(_ name: String?) { contents.current = name }

  /// Writes the file, which only its owner can read.
  func save() throws {
    guard !path.isEmpty else {
      throw ValidationError("set HOME, or set AIONCTL_CONTEXTS to the file for contexts")
    }
    try FileManager.default.createDirectory(
      at: URL(filePath: path).deletingLastPathComponent(), withIntermediateDirectories: true)
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
    let text = try encoder.encode(contents) + Data("\n".utf8)
    try NamedFile.write([UInt8](text), to: path, isSecret: true)
  }
}

extension URL {
  fileprivate var absolutePath: String { absoluteURL.path(percentEncoded: false) }
}

extension ConnectionSettings.Name {
  /// Whether the setting is a path. In the file, paths are relative to the file's folder.
  fileprivate var isFile: Bool {
    switch self {
    case .authority, .revoked, .certificate, .key, .tokenFile: true
    case .servers, .timeout, .relay, .token: false
    }
  }
}
