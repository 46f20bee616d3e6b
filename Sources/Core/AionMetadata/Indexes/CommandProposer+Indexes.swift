public import AionModel
public import AionPlane
import AionText

extension CommandProposer {
  /// Builds an index beside other writers, and returns once it is built. Call it at every start: it
  /// writes nothing if the index is built, and goes on with one that is unfinished.
  ///
  /// It first checks all values and the quota. If the index cannot be built, no part of it stays.
  ///
  /// - Throws: `Refusals.notIndexable` and `Refusals.duplicate`, which name up to 100 keys to fix;
  ///   `Refusals.invalidArgument` for a field that the type of the values does not have;
  ///   `Refusals.overLimit`, which says how much the index needs; as `propose`.
  public func createIndex<Space, Next, Later>(
    _ index: FieldIndex<Space, Next, Later>
  ) async throws(ClusterError) {
    for field in index.fields { try field.check(in: Space.Value.self) }
    try await build(index.definition(), allowsAnyPrefix: true)
  }

  /// Removes an index, and leaves its keys. Programs that still read it then fail.
  ///
  /// - Returns: Whether it existed.
  @discardableResult
  public func dropIndex<Space, Next, Later>(
    _ index: FieldIndex<Space, Next, Later>
  ) async throws(ClusterError) -> Bool {
    try await drop(index.definition())
  }

  /// - Parameters:
  ///   - allowsAnyPrefix: Whether the prefix of a new index may end in a letter or digit.
  ///   - progress: Gets the number of keys that are indexed, and of all, between two steps.
  nonisolated(nonsending) package func build(
    _ index: IndexDefinition, allowsAnyPrefix: Bool,
    progress: ((_ done: Int, _ total: Int) -> Void)? = nil
  ) async throws(ClusterError) {
    try index.check()
    guard try await record(of: index)?.isBuilt != true else { return }
    if !allowsAnyPrefix, index.prefix.bytes.endsInWord {
      let prefix = index.prefix.bytes.escaped
      throw Refusals.invalidArgument(
        "the prefix \"\(prefix)\" ends in a letter or digit, so the index would also bind the keys "
          + "of \"\(prefix)s/\"; end it with a separator, or add --starting-with or startingWith")
    }
    do throws(ClusterError) {
      try await check(index)
      try await takeSteps(building: index, progress: progress)
    } catch {
      guard
        [Refusals.notIndexable.sqlState, Refusals.duplicate.sqlState].contains(error.sqlState)
          || Refusals.overLimit ~= error
      else { throw error }
      throw await removeUnfinished(index, after: error)
    }
  }

  private func check(_ index: IndexDefinition) async throws(ClusterError) {
    do { _ = try await ask(IndexCheck(of: index)) } catch {
      // A member of release 0.9.0 lacks the query, and the role keys may not fetch its whole state.
      guard error.isForbidden else { throw error }
    }
  }

  nonisolated(nonsending) private func takeSteps(
    building index: IndexDefinition, progress: ((Int, Int) -> Void)?
  ) async throws(ClusterError) {
    let keys = MetadataRange(under: index.prefix)
    while try await propose(.buildIndex(index)).hasChanges {
      guard let progress, let record = try await record(of: index), !record.isBuilt else {
        continue
      }
      let done = try await source.count(in: keys.from(record.builtFrom))
      progress(done, done + (try await source.count(in: keys.before(record.builtFrom))))
    }
  }

  /// An unfinished index takes quota, and rejects the values of programs that do not know it.
  ///
  /// - Returns: The error for the caller.
  private func removeUnfinished(
    _ index: IndexDefinition, after refusal: ClusterError
  ) async -> ClusterError {
    do throws(ClusterError) {
      guard try await record(of: index)?.isBuilt == false else { return refusal }
      let isAtomic = try await ask(CheckedRead()).level >= .guardsIndexes
      _ = try await propose(isAtomic ? .dropUnfinishedIndex(index) : .dropIndex(index))
      return refusal
    } catch {
      return .other(
        sqlState: refusal.sqlState,
        message:
          "\(refusal.message). The unfinished index could not be removed (\(error.message)); "
          + "run aionctl metadata index drop \(index.arguments)")
    }
  }

  /// Without the index, it writes nothing, and so raises no feature level.
  package func drop(_ index: IndexDefinition) async throws(ClusterError) -> Bool {
    guard try await record(of: index) != nil else { return false }
    return try await propose(.dropIndex(index)).hasChanges
  }

  private func record(of index: IndexDefinition) async throws(ClusterError) -> IndexRecord? {
    try await refuseInTransactionOfCluster("a change of an index")
    return try await ask(IndexesQuery(under: index.prefix.bytes)).first { $0.definition == index }
  }
}
