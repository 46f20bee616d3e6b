// The file `saved-backups` has checked lines. Releases before 0.7.0 ignore it.
//
//   birth NUMBER           when this very file was created, which tells it from a copy
//   founding FOUNDING      only in a lone copy
//   fork FOUNDING INDEX    for each original of a lone copy
//   own NAME
//   ahead NAME

package import AionLog
import AionModel

extension SavedBackups {
  static let fileName = "saved-backups"

  /// - Returns: With whether the file is a copy or corrupt, and so may not be this directory's.
  package static func read(
    from directory: some LogDirectory
  ) -> (record: SavedBackups, isInDoubt: Bool) {
    var record = SavedBackups()
    guard let lines = directory.checkedLines(of: fileName) else {
      record.adopts = (try? directory.names().contains(fileName)) == false
      return (record, !record.adopts)
    }
    for line in lines { record.take(line.split(separator: " ")) }
    return (record, lines.first != line(of: directory.birth(of: fileName)))
  }

  private mutating func take(_ words: [Substring]) {
    switch (words.first, words.count) {
    case ("own", 2): if let file = BackupFile(name: String(words[1])) { own.insert(file) }
    case ("ahead", 2): if let file = BackupFile(name: String(words[1])) { ahead.insert(file) }
    case ("founding", 2): founding = BackupFile.Founding(words[1])
    case ("fork", 3):
      guard let original = BackupFile.Founding(words[1]), let index = UInt64(words[2]) else {
        break
      }
      forks.append(Fork(original: original, index: LogIndex(index)))
    default: break
    }
  }

  /// - Returns: Whether it is on the disk.
  @discardableResult
  package func write(to directory: some LogDirectory) -> Bool {
    var lines = founding.map { ["founding \($0)"] } ?? []
    lines += forks.map { "fork \($0.original) \($0.index.rawValue)" }
    lines += own.map { "own \($0.name)" }.sorted()
    lines += ahead.map { "ahead \($0.name)" }.sorted()
    let written: Void? = try? directory.writeCheckedLines(as: Self.fileName) {
      [Self.line(of: $0)] + lines
    }
    return written != nil
  }

  private static func line(of birth: DirectoryMark?) -> String { "birth \(birth?.rawValue ?? 0)" }
}
