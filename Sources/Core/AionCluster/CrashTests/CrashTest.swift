import AionCatalog
import AionLog
import AionModel
import AionNode

/// Tests that a program leaves a usable catalog wherever the power fails.
///
/// It runs the program against a real `DurableControlPlane` on a simulated disk, once for each
/// crash point. Each run cuts the power at the next sync, and each entry has a sync of its own,
/// also if several tasks write at once. It then opens what is left, and calls the check.
///
///     try await CrashTest().run { plane in
///       try await createTenant("acme", on: plane)
///     } check: { plane, _ in
///       let state = plane.snapshot()
///       try #require((state.role(named: "acme") == nil) == (state.database(named: "acme") == nil))
///     }
///
/// The crash points are the same in every run, unless the program writes from several tasks.
public struct CrashTest: Sendable {
  /// The settings of the control planes.
  public var configuration: DurableConfiguration
  /// The number of the only crash point to try, to repeat a failure; nil for all.
  public var only: Int?
  /// Whether to cut at every operation, from the opening to the close. That tests the log, and
  /// shows a program nothing new.
  package var isExhaustive = false

  private typealias Program = nonisolated(nonsending) (DurableControlPlane) async throws -> Void
  private typealias Check =
    nonisolated(nonsending) (DurableControlPlane, CrashPoint) async throws -> Void

  public init(configuration: DurableConfiguration = DurableConfiguration(), only: Int? = nil) {
    self.configuration = configuration
    self.only = only
  }

  /// - Parameters:
  ///   - prepare: Writes the state that the program begins with. It runs once, without a crash.
  ///   - program: After the power has failed, its writes throw `storageFailed`. It must end then.
  ///   - check: Gets the reopened control plane, and throws if the state is wrong. It may write, to
  ///     run the program's own recovery.
  /// - Returns: The number of crash points that were tried.
  /// - Throws: `CrashTestFailure` for the first crash point whose check throws. An error of
  ///   `prepare`, or of the program while the power is on, is thrown as it is.
  @discardableResult
  nonisolated(nonsending) public func run(
    preparing prepare: (nonisolated(nonsending) (DurableControlPlane) async throws -> Void)? = nil,
    _ program: nonisolated(nonsending) (DurableControlPlane) async throws -> Void,
    check: nonisolated(nonsending) (DurableControlPlane, CrashPoint) async throws -> Void
  ) async throws -> Int {
    let start = try await disk(preparedBy: prepare)
    var count = 0
    var next: CrashPoint? = CrashPoint(only ?? 1)
    while let planned = next {
      let disk = start.copy()
      let point = try await crash(disk, at: planned, exactly: isExact, in: program)
      try await examine(disk, after: point, by: check)
      count += 1
      next = successor(of: point)
    }
    return count
  }

  /// As `run(preparing:_:check:)`, and the power also fails within the program's recovery.
  ///
  ///     try await CrashTest().run { plane in
  ///       try await createTenant("acme", on: plane)
  ///     } recover: { plane in
  ///       try await finishTenants(on: plane)
  ///     } check: { plane, _ in
  ///       try #require(await unfinishedTenants(on: plane) == [])
  ///     }
  ///
  /// - Parameter recover: What the program does at its start. After each crash of the program it is
  ///   cut at each of its own crash points, and then runs again. The check follows a complete run.
  /// - Returns: The number of runs.
  /// - Throws: `CrashTestFailure` also if `recover` throws while the power is on.
  @discardableResult
  nonisolated(nonsending) public func run(
    preparing prepare: (nonisolated(nonsending) (DurableControlPlane) async throws -> Void)? = nil,
    _ program: nonisolated(nonsending) (DurableControlPlane) async throws -> Void,
    recover: nonisolated(nonsending) (DurableControlPlane) async throws -> Void,
    check: nonisolated(nonsending) (DurableControlPlane, CrashPoint) async throws -> Void
  ) async throws -> Int {
    let start = try await disk(preparedBy: prepare)
    var count = 0
    var next: CrashPoint? = CrashPoint(only ?? 1)
    var inRecovery = CrashPoint(1)
    // The program runs each time, because it may also change things outside the control plane.
    while let planned = next {
      let disk = start.copy()
      var point = try await crash(disk, at: planned, exactly: isExact, in: program)
      let second: CrashPoint
      do { second = try await crash(disk, at: inRecovery, exactly: false, in: recover) } catch {
        try Task.checkCancellation()
        throw CrashTestFailure(point: point, cause: error)
      }
      if !second.isAfterProgram { point.cutInRecovery = second.circumstances }
      try await examine(disk, after: point) { plane, point in
        if !second.isAfterProgram { try await recover(plane) }
        try await check(plane, point)
      }
      count += 1
      inRecovery = second.nextDistinct ?? CrashPoint(1)
      if second.isAfterProgram { next = successor(of: point) }
    }
    return count
  }

  private var isExact: Bool { isExhaustive || only != nil }

  private func successor(of point: CrashPoint) -> CrashPoint? {
    guard only == nil, point.interrupted != nil else { return nil }
    return isExhaustive ? CrashPoint(point.number + 1) : point.nextDistinct
  }

  nonisolated(nonsending) private func disk(
    preparedBy prepare: Program?
  ) async throws
    -> InMemoryDisk
  {
    guard only ?? 1 >= 1 else { throw Refusals.invalidArgument("crash points count from 1") }
    let disk = InMemoryDisk()
    if let prepare { try await open(disk).closing(after: prepare) }
    return disk
  }

  /// - Parameter isExact: If not, the crash waits for the end of the opening, and for a sync.
  nonisolated(nonsending) private func crash(
    _ disk: InMemoryDisk, at planned: CrashPoint, exactly isExact: Bool, in program: Program
  ) async throws -> CrashPoint {
    try Task.checkCancellation()
    let first = disk.operationCount
    var acknowledged = LogIndex.zero
    var hasReturned = false
    var hadPowerAtReturn = false
    if isExact { disk.faults.operationsBeforeCrash = planned.operationsBefore }
    do {
      let plane = try await open(disk)
      defer { acknowledged = plane.snapshot().applied }
      if !isExact { disk.crashInSync(after: first + planned.operationsBefore) }
      try await plane.closing { (plane) async throws in
        try await program(plane)
        hasReturned = true
        hadPowerAtReturn = disk.interruption == nil
      }
    } catch {
      guard disk.interruption != nil else { throw error }
    }
    var point = planned.postponed(to: disk.operationCount - first)
    point.acknowledged = acknowledged
    point.hasProgramReturned = hasReturned
    point.interrupted = disk.interruption
    // The close finishes the writes that the program has not waited for.
    point.isAfterProgram = hadPowerAtReturn && !point.isInLog
    disk.crash(point.survival)
    return point
  }

  nonisolated(nonsending) private func examine(
    _ disk: InMemoryDisk, after point: CrashPoint, by check: Check
  ) async throws {
    do {
      try await open(disk).closing { plane in
        try point.requireAcknowledged(in: plane.snapshot())
        try await check(plane, point)
      }
    } catch {
      throw CrashTestFailure(point: point, cause: error)
    }
  }

  private func open(_ disk: InMemoryDisk) async throws(NodeFault) -> DurableControlPlane {
    try await DurableControlPlane.open(on: disk, configuration: configuration)
  }
}
