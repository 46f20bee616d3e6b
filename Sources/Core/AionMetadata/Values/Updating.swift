import AionModel
public import AionPlane
import AionText

extension AtomicEdit {
  /// Reads a value, changes it, and puts it back. The key keeps its expiry.
  ///
  ///     try await edit.update("acme", in: tenants) { $0.seats += 1 }
  ///
  /// - Parameter initial: The value that `change` gets if the key does not exist.
  /// - Returns: The new value. Nil if the key does not exist and there is no `default`; `change` is
  ///   not called then.
  /// - Throws: As `get` and `put`; the error of `change`.
  @discardableResult
  nonisolated(nonsending) public func update<Space: KeyspaceProtocol>(
    _ key: Space.KeyArgument, in keyspace: Space, default initial: Space.Value? = nil,
    _ change: (inout Space.Value) throws -> Void
  ) async throws -> Space.Value? {
    guard var value = try await get(key, from: keyspace) ?? initial else { return nil }
    try change(&value)
    try put(value, at: key, in: keyspace)
    return value
  }

  /// The same, and the key is deleted this long after the commit. With nil, it becomes permanent.
  @discardableResult
  nonisolated(nonsending) public func update<Space: KeyspaceProtocol>(
    _ key: Space.KeyArgument, in keyspace: Space, default initial: Space.Value? = nil,
    ttl: Duration?, _ change: (inout Space.Value) throws -> Void
  ) async throws -> Space.Value? {
    guard var value = try await get(key, from: keyspace) ?? initial else { return nil }
    try change(&value)
    try put(value, at: key, in: keyspace, ttl: ttl)
    return value
  }
}

extension CommandProposer {
  /// As `AtomicEdit.update`, in a transaction of its own. After a conflict, `change` runs again.
  @discardableResult
  nonisolated(nonsending) public func update<Space: KeyspaceProtocol>(
    _ key: Space.KeyArgument, in keyspace: Space, default initial: Space.Value? = nil,
    _ change: (inout Space.Value) throws -> Void
  ) async throws -> Space.Value? {
    try await atomically { try await $0.update(key, in: keyspace, default: initial, change) }
  }

  /// The same, and the key is deleted this long after the commit. With nil, it becomes permanent.
  @discardableResult
  nonisolated(nonsending) public func update<Space: KeyspaceProtocol>(
    _ key: Space.KeyArgument, in keyspace: Space, default initial: Space.Value? = nil,
    ttl: Duration?, _ change: (inout Space.Value) throws -> Void
  ) async throws -> Space.Value? {
    try await atomically {
      try await $0.update(key, in: keyspace, default: initial, ttl: ttl, change)
    }
  }

  /// Rewrites all values of a keyspace in batches, beside other writers.
  ///
  ///     try await store.updateAll(plans, progressAt: "migration/seats") { _, plan in
  ///       Plan(seats: 2 * plan.seats)
  ///     }
  ///
  /// Each batch is a transaction that also stores how far the run has come. So each value is
  /// changed once, even if the program crashes and calls this again, or two processes call it at
  /// once. After the run, a call with the same `progressAt` does nothing. Keys keep their expiry.
  ///
  /// - Parameters:
  ///   - progress: A whole key outside the keyspace, in its database. Delete it to run again.
  ///   - change: Returns the new value, or nil to leave it. It may run again after a conflict.
  /// - Returns: The number of values that this call has changed.
  /// - Throws: As `atomically`; `Refusals.invalidArgument` if the key of the progress is in the
  ///   keyspace, or belongs to the run of another keyspace. The batches before an error stay.
  @discardableResult
  nonisolated(nonsending) public func updateAll<Space: KeyspaceProtocol>(
    _ keyspace: Space, progressAt progress: String,
    _ change: (Space.Key, Space.Value) throws -> Space.Value?
  ) async throws -> Int {
    try await updateAll(keyspace, from: Space.Value.self, progressAt: progress, change)
  }

  /// The same for a migration: it reads the values as an older type.
  ///
  /// A value is left as it is if it has the new form: it decodes as the keyspace's own type, and
  /// either does not decode as the old type, or has a field that only the new type knows.
  ///
  /// - Throws: Also `Refusals.invalidValue`, for a value that has such a field and does not decode.
  @discardableResult
  nonisolated(nonsending) public func updateAll<Space: KeyspaceProtocol, Old: Decodable & Sendable>(
    _ keyspace: Space, from _: Old.Type, progressAt progress: String,
    _ change: (Space.Key, Old) throws -> Space.Value?
  ) async throws -> Int {
    let rewrite = try Rewrite(of: keyspace, progressAt: progress)
    var total = 0
    while true {
      var attempts = 0
      let (changed, isFinished) = try await atomically { edit in
        attempts += 1
        return try await rewrite.runBatch(in: edit, attempt: attempts, change)
      }
      total += changed
      if isFinished { return total }
    }
  }
}

/// One run of `updateAll`.
private struct Rewrite<Space: KeyspaceProtocol> {
  /// It is stored, and keys are written as `aionctl` prints them.
  private struct Progress: Codable {
    let prefix: String
    /// The last key that was handled.
    var after: String?
    var isFinished = false
  }

  private static var mostKeys: Int { 1_024 }
  /// With the longest value after it, a batch stays well within the limit of a transaction.
  private static var mostBytes: Int { 2 << 20 }

  private let keyspace: Space
  private let range: MetadataRange
  private let progresses: Keyspace<Progress>
  private let name: String

  init(of keyspace: Space, progressAt name: String) throws(ClusterError) {
    self.keyspace = keyspace
    self.name = name
    range = try keyspace.range()
    progresses = Keyspace("", in: range.database)
    guard !range.contains(progresses.stored(name)) else {
      throw Refusals.invalidArgument(
        "the progress of updateAll would be one of the values that it changes; put "
          + "\"\(name.shown)\" outside \"\(keyspace._untyped.prefix.shown)\"")
    }
  }

  /// - Parameter attempt: Each conflict halves the batch, so that busy keys cannot hold up the run.
  nonisolated(nonsending) func runBatch<Old: Decodable & Sendable>(
    in edit: AtomicEdit, attempt: Int, _ change: (Space.Key, Old) throws -> Space.Value?
  ) async throws -> (changed: Int, isFinished: Bool) {
    var progress = try await progress(in: edit)
    guard !progress.isFinished else { return (0, true) }
    let rest = range.after(progress.after.flatMap { [UInt8](escaped: $0) })
    let limit = max(1, Self.mostKeys >> (attempt - 1))
    let page = try await edit.page(of: RangeQuery(rest, limit: limit))
    var waiting = page.entries[...]
    var changed = 0
    while edit.draft.length < Self.mostBytes, let entry = waiting.popFirst() {
      if try rewrite(entry, in: edit, change) { changed += 1 }
      progress.after = entry.key.escaped
    }
    progress.isFinished = waiting.isEmpty && page.next == nil
    try edit.put(progress, at: name, in: progresses)
    return (changed, progress.isFinished)
  }

  nonisolated(nonsending) private func progress(
    in edit: AtomicEdit
  ) async throws(ClusterError) -> Progress {
    let prefix = range.start.escaped
    let progress = try await edit.get(name, from: progresses) ?? Progress(prefix: prefix)
    guard progress.prefix == prefix else {
      throw Refusals.invalidArgument(
        "\"\(name.shown)\" has the progress of updateAll on \"\(progress.prefix.shown)\"; use "
          + "another key for each run")
    }
    return progress
  }

  /// - Returns: Whether it has put a new value.
  private func rewrite<Old: Decodable & Sendable>(
    _ entry: MetadataEntry, in edit: AtomicEdit, _ change: (Space.Key, Old) throws -> Space.Value?
  ) throws -> Bool {
    let stored = MetadataKey(of: entry)
    guard let key = try keyspace.key(stored: entry.key) else { return false }
    guard let old: Old = try? StoredJSON.decode(entry.value, at: stored),
      !hasFieldOfNewType(entry.value, unknownTo: Old.self)
    else {
      // Throws, unless the value has the new form or may be skipped.
      _ = try keyspace.entry(key: entry.key, value: entry.value)
      return false
    }
    guard let new = try change(key, old) else { return false }
    try edit.step { $0.readValues.note(entry.value, at: stored, readAs: Old.self) }
    try edit.put(new, at: stored, in: keyspace._untyped, expiry: nil, mayKeep: true)
    return true
  }

  /// `Codable` skips the fields that it does not know, so a new value often decodes as an old one.
  private func hasFieldOfNewType<Old: Decodable>(_ json: [UInt8], unknownTo _: Old.Type) -> Bool {
    guard Old.self != Space.Value.self,
      let further = StoredJSON.unknownFields(in: json, to: Old.self),
      !further.isEmpty
    else { return false }
    guard let unknown = StoredJSON.unknownFields(in: json, to: Space.Value.self) else {
      return StoredJSON.mayKnow(anyOf: further, in: json, Space.Value.self)
    }
    return further.contains { !$0.isInside(anyOf: unknown) }
  }
}
