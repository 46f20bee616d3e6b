package import AionModel

/// The names in a directory: those that programs see, and those that a loss of power would leave.
package struct DirectoryContents: Sendable {
  package private(set) var names: [String: FileContents] = [:]
  package private(set) var durable: [String: FileContents] = [:]
  private var journal = ChangeJournal<NameChange>()
  /// Whether a sync has failed, so that programs see names that the journal has lost. The next
  /// change writes the whole directory, as a file system writes whole blocks.
  private var isBehind = false

  package init(_ files: [String: FileContents] = [:]) {
    names = files
    durable = files
  }

  var isSynced: Bool { journal.isEmpty && names.values.allSatisfy(\.isSynced) }

  /// Adds or removes a file, durably.
  mutating func set(_ name: String, to contents: FileContents?) {
    names[name] = contents
    durable[name] = contents
  }

  enum NameChange {
    case add(String, FileContents)
    /// Includes the file, because a failed sync may have lost the change that gave it the old name.
    case rename(String, to: String, FileContents)
    case remove(String)
    case rewrite([String: FileContents])

    func apply(to names: inout [String: FileContents]) {
      switch self {
      case .add(let name, let contents): names[name] = contents
      case .rename(let name, let newName, let contents):
        names[name] = nil
        names[newName] = contents
      case .remove(let name): names[name] = nil
      case .rewrite(let all): names = all
      }
    }
  }

  mutating func perform(_ change: NameChange, at time: DiskTime) {
    change.apply(to: &names)
    journal.note(isBehind ? .rewrite(names) : change, at: time)
    isBehind = false
  }

  package mutating func sync(begun: DiskTime, done: DiskTime, present: DiskTime) {
    settle(by: present)
    journal.noteSync(begun: begun, done: done)
  }

  mutating func settle(by now: DiskTime) {
    for change in journal.takeDurable(by: now) { change.apply(to: &durable) }
  }

  package mutating func forgetSome(_ generator: inout SplitMix64) {
    journal.forgetSome(&generator)
    isBehind = true
  }

  /// Handles a crash. `kept` returns how many of the unsynced changes remain.
  mutating func crash(at now: DiskTime, keeping kept: (Int) -> Int) {
    settle(by: now)
    let unsynced = journal.takeUnsynced(by: now)
    for change in unsynced.prefix(kept(unsynced.count)) { change.apply(to: &durable) }
    names = durable
    isBehind = false
  }
}
