import AionLog
import AionModel

/// A request to move a member's files into a dated folder inside its data directory.
///
/// The directory itself cannot be renamed if it is a mount point, so the files move one by one. No
/// release may open half of them, or take them for an interrupted restore and delete them. So first
/// the two identity files are replaced, one after the other, by empty folders of the same names:
/// every release refuses a directory whose identity it cannot read. These guards go last. Each step
/// can be repeated, so the next request finishes a move that was killed.
package struct SetAside: Sendable {
  /// A request with a name is carried out once in each directory. An empty name counts as done.
  package let name: String?

  static let unfinishedName = "setting-aside"
  private static let folderPrefix = "set-aside-"
  /// Until all files are there, the new folder must not pass for a data directory either.
  private static let parkedSuffix = ".moved"

  package init(once name: String? = nil) { self.name = name }

  /// The folders in a data directory that were set aside, in the order of their dates.
  package static func folders(in path: String) -> [String] {
    let names = (try? PosixLogDirectory(path: path, creating: false).names()) ?? []
    return names.filter { $0.hasPrefix(folderPrefix) }.map { "\(path)/\($0)" }
  }

  /// Other files stay where they are: an operator's backup, `lost+found`, the lock and the reserve.
  static func isOfMember(_ name: String) -> Bool {
    let stems = [
      "identity", "group", "log", "snapshots", spareSnapshotName, LogReach.fileName,
      "accepted-loss", "interim-snapshot", "peers", "followers", "last-backup",
      StagedLearners.fileName, SavedBackups.fileName, Restoration.originName, StopNote.fileName,
    ]
    return name.hasPrefix("mark-") || name == Restoration.folderName
      || stems.contains { stem in
        ["", ".copy", ".tmp", ".copy.tmp"].contains { name == stem + $0 }
          || name.hasPrefix(stem + ".damaged-")
      }
  }

  /// Refuses a move that would stop halfway.
  func check(_ root: PosixLogDirectory) throws(LogFault) {
    let names = try LogFault.ofFiles { () throws(FileError) in try root.names() }
    for name in names where Self.isOfMember(name) {
      guard try !LogFault.ofFiles({ () throws(FileError) in try root.isMovable(name) }) else {
        continue
      }
      throw .refusing(
        root.child(name), because: "it is a link or a mount point, and cannot be set aside",
        advice: "Give the member a new, empty data directory")
    }
  }

  /// Moves the files, or finishes that. The caller holds the lock.
  ///
  /// - Parameter beforeOpening: Runs after the move, while every release still refuses the
  ///   directory.
  /// - Returns: The path of the new folder; nil if there was nothing to move.
  func perform(
    in root: PosixLogDirectory, at now: WallTime, beforeOpening: () throws(FileError) -> Void = {}
  ) throws(FileError) -> String? {
    let names = try root.names()
    let isGuarded = DirectoryContents.identityNames.contains(where: root.isFolder)
    let hasFiles = names.contains { Self.isOfMember($0) && $0 != Restoration.folderName }
    let isWanted = hasFiles && !isGuarded && !isDone(among: names)
    var folder = isGuarded ? Self.folders(in: root.path).last : nil
    if isWanted || names.contains(Self.unfinishedName) { folder = try move(root, at: now) }
    try noteDone(in: root)
    try beforeOpening()
    try root.sync()
    for name in DirectoryContents.identityNames where root.isFolder(name) {
      try root.removeEmptyFolder(name)
    }
    try root.sync()
    return folder
  }

  private func move(_ root: PosixLogDirectory, at now: WallTime) throws(FileError) -> String {
    let folder = try root.directory(Self.unfinishedName, creating: true)
    func sync() throws(FileError) {
      try folder.sync()
      try root.sync()
    }
    try sync()
    let names = try root.names()
    let identities = DirectoryContents.identityNames
    // A missing one gets its guard first, so that one of the two names is always taken.
    for name in identities.filter({ !names.contains($0) }) + identities where !root.isFolder(name) {
      if names.contains(name) { try root.move(name, to: folder, as: name + Self.parkedSuffix) }
      _ = try root.directory(name, creating: true)
      try sync()
    }
    for name in names where Self.isOfMember(name) && !identities.contains(name) {
      try root.move(name, to: folder)
    }
    try sync()
    for name in identities where try folder.status(of: name + Self.parkedSuffix) != nil {
      try folder.rename(name + Self.parkedSuffix, to: name)
    }
    try sync()
    var time = now
    while names.contains(Self.folderPrefix + time.inFileName) { time = time.later(by: .seconds(1)) }
    try root.rename(Self.unfinishedName, to: Self.folderPrefix + time.inFileName)
    try root.sync()
    return root.child(Self.folderPrefix + time.inFileName)
  }
}
