import AionCluster

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

extension RepairPlan {
  /// Writes the entries that are left out to a new file, as `aionlog dump` prints them, so that a
  /// person can repeat the changes. The values that they put go into files beside it.
  ///
  /// - Parameters:
  ///   - path: The damaged directory.
  ///   - file: Must not exist yet.
  /// - Returns: The files; none if there are no such entries.
  package func writeLeftOut(
    of path: String, to file: String, as form: EntryWriter.Form
  ) throws -> [String] {
    guard let leftOut else { return [] }
    var options = EntryDump.Options()
    (options.form, options.from, options.to) = (form, leftOut.lowerBound, leftOut.upperBound)
    let url = URL(fileURLWithPath: file)
    let folder = try PosixLogDirectory(path: url.deletingLastPathComponent().path, creating: false)
    let list = NewFile(try folder.create(url.lastPathComponent))
    // The directory is opened anew, because `NextStart` sets damaged files aside in its copy in
    // memory.
    var dump = try EntryDump(of: try DataDirectory(path: path), options) { list.write($0) }
    _ = try dump.run()
    try list.finish()
    let files = try LeftOutKeys(of: try DataDirectory(path: path), in: leftOut).files
    for (ending, lines) in files {
      let keys = NewFile(try folder.create(url.lastPathComponent + ending))
      keys.write(lines)
      try keys.finish()
    }
    return [file] + files.keys.sorted().map { file + $0 }
  }
}

extension RepairPlan {
  /// Refuses a list inside a directory that is only read, or that must be new.
  package static func requirePlace(
    ofList file: String, outside directories: [String]
  ) throws(RepairRefusal) {
    let place = components(of: file)
    guard let inside = directories.first(where: { place.starts(with: components(of: $0)) }) else {
      return
    }
    throw RepairRefusal(
      reason: "\(file) is in \(inside); name a file outside of the data directories")
  }

  /// Refuses a new directory inside one that is only read.
  package static func requirePlace(
    ofDirectory path: String, outside sources: [String]
  ) throws(RepairRefusal) {
    // A source itself is refused later, as any directory that is not empty.
    let parent = components(of: path).dropLast()
    guard let source = sources.first(where: { parent.starts(with: components(of: $0)) }) else {
      return
    }
    throw RepairRefusal(
      reason: "\(path) is in \(source), which is only read; name a directory outside of it")
  }

  /// The components of an absolute path without symbolic links. The path need not exist.
  private static func components(of path: String) -> [String] {
    var existing = URL(fileURLWithPath: path).standardizedFileURL
    var rest: [String] = []
    while existing.pathComponents.count > 1,
      !FileManager.default.fileExists(atPath: existing.path)
    {
      rest.insert(existing.lastPathComponent, at: 0)
      existing.deleteLastPathComponent()
    }
    return existing.resolvingSymlinksInPath().pathComponents + rest
  }
}
