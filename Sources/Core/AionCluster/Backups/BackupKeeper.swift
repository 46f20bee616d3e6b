package import AionCatalog
package import AionModel

/// Saves the backups of one member's schedule, and rotates them. It uses the folder only on threads
/// of its own, and one at a time, so a folder that hangs holds up nothing else.
package struct BackupKeeper: Sendable {
  /// A state that has every acknowledged write.
  package struct Source: Sendable {
    var backup: CatalogBackup
    var founding: BackupFile.Founding

    package init(backup: CatalogBackup, founding: BackupFile.Founding) {
      self.backup = backup
      self.founding = founding
    }
  }

  package enum Report: Equatable, Sendable {
    case saved(BackupFile)
    /// The folder had one for the present interval.
    case found(BackupFile)
    case failed(String)
  }

  /// A failure of the folder is tried again after a second, and then less often, up to this time.
  /// No sleep is longer either, because the wall clock may jump.
  private static let longestPause = Duration.seconds(60)
  /// An election or a start ends well within so many attempts, which are a second apart.
  package static let toleratedWaits = 60

  private let schedule: BackupSchedule
  private let store: any BackupStore
  private let take: @Sendable () async throws(ClusterError) -> Source
  private let report: @Sendable (Report) -> Void
  /// After this time, a call of the folder is reported as hanging.
  package var timeout: Duration
  private var finishedPeriod: Int64?
  private var waits = 0
  private var retryPause = Duration.zero
  /// A file that was ahead of the catalog. It stays evidence when the log has passed its index.
  private var evidence: BackupFile?

  /// - Parameter take: Throws while the catalog must not be saved.
  package init(
    _ schedule: BackupSchedule, store: any BackupStore,
    take: @escaping @Sendable () async throws(ClusterError) -> Source,
    report: @escaping @Sendable (Report) -> Void
  ) {
    self.schedule = schedule
    self.store = store
    self.take = take
    self.report = report
    timeout = min(max(schedule.interval, .seconds(10)), .seconds(60))
  }

  /// Returns once the task is cancelled, and the folder has answered.
  mutating func run(after preparing: @escaping @Sendable () -> Void) async {
    try? await useFolder { _ in preparing() }
    while !Task.isCancelled {
      let pause = await round(at: .now) ?? schedule.timeUntilNextPeriod(at: .now)
      let isLate = finishedPeriod != nil && finishedPeriod != schedule.period(of: .now)
      if !isLate { try? await Task.sleep(for: min(pause, Self.longestPause)) }
    }
  }

  /// Sees to it that the present interval has a backup.
  ///
  /// - Returns: The pause before another attempt; nil if none is needed.
  package mutating func round(at now: WallTime) async -> Duration? {
    guard finishedPeriod != schedule.period(of: now) else { return nil }
    finishedPeriod = nil
    do throws(ClusterError) {
      // In this order, no other member can have saved a listed file from a later state.
      let listed = try await useFolder { store throws(ClusterError) in try store.files() }
      guard let source = await confirmedSource() else { return .seconds(1) }
      try check(source, against: listed)
      let own = listed.filter { $0.founding == source.founding }
      let present = own.filter { schedule.period(of: $0.time) == schedule.period(of: now) }.max()
      if let present {
        // The last attempt may have failed only in this.
        if retryPause > .zero { try await rotate(source.founding) }
        report(.found(present))
      } else {
        let index = source.backup.snapshot.applied
        let file = BackupFile(savedAt: now, by: source.founding, through: index)
        try await useFolder { store throws(ClusterError) in try store.add(source.backup, as: file) }
        try await rotate(source.founding)
        report(.saved(file))
      }
      finishedPeriod = schedule.period(of: now)
      retryPause = .zero
      return nil
    } catch {
      if !Task.isCancelled { report(.failed(error.message)) }
      retryPause = min(max(retryPause * 2, .seconds(1)), Self.longestPause)
      return min(retryPause, schedule.timeUntilNextPeriod(at: now))
    }
  }

  private mutating func confirmedSource() async -> Source? {
    do throws(ClusterError) {
      let source = try await take()
      waits = 0
      return source
    } catch {
      waits += 1
      if waits >= Self.toleratedWaits { report(.failed(error.message)) }
      return nil
    }
  }

  /// The newest file in the folder is what an operator will restore, so it must not be of a catalog
  /// that has lost its data.
  private mutating func check(_ source: Source, against listed: [BackupFile]) throws(ClusterError) {
    let state = source.backup.snapshot
    evidence = listed.first {
      $0 == evidence || $0.founding == source.founding && $0.index > state.applied
    }
    if let evidence {
      throw .unusableBackup(
        "\(schedule.folder)/\(evidence.name) is ahead of this catalog, so the data directory was "
          + "rolled back; restore that backup, or move it out of the folder")
    }
    guard state.isEmpty, listed.contains(where: { $0.founding != source.founding }) else { return }
    throw .unusableBackup(
      "the catalog is empty, and \(schedule.folder) has backups of an earlier one; if the data "
        + "directory was lost, restore one of them")
  }

  private func rotate(_ founding: BackupFile.Founding) async throws(ClusterError) {
    try await useFolder { [schedule] store throws(ClusterError) in
      try store.remove(
        schedule.surplus(among: try store.files().filter { $0.founding == founding }))
    }
  }

  private func useFolder<Answer: Sendable>(
    _ work: @escaping @Sendable (any BackupStore) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    if Task.isCancelled { throw .cancelled }
    let alarm = Task {
      try await Task.sleep(for: timeout)
      report(.failed("\(schedule.folder) does not answer; check its disk or its server"))
    }
    let outcome: Result<Answer, ClusterError>
    do throws(ClusterError) {
      outcome = .success(
        try await DedicatedThread.run { () throws(ClusterError) in try work(store) })
    } catch {
      outcome = .failure(error)
    }
    // So its report cannot come after that of the outcome.
    alarm.cancel()
    _ = await alarm.result
    return try outcome.get()
  }
}
