import AionCatalog
import AionLog
import AionModel
import AionNode

/// Tests that a program leaves a usable catalog wherever the power fails.
///
/// It runs the program against a real `DurableControlPlane` on a simulated disk, once for each
/// crash point. Each run cuts the power at the next operation of the disk, from the opening to the
/// close. It then opens what is left, and calls the check.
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
    guard only ?? 1 >= 1 else { throw Refusals.invalidArgument("crash points count from 1") }
    let start = InMemoryDisk()
    if let prepare { try await open(start).closing(after: prepare) }
    var number = only ?? 1
    while true {
      try Task.checkCancellation()
      let disk = start.copy()
      let point = try await crash(disk, at: CrashPoint(number), in: program)
      do {
        try await open(disk).closing { plane in
          try point.requireAcknowledged(in: plane.snapshot())
          try await check(plane, point)
        }
      } catch {
        throw CrashTestFailure(point: point, cause: error)
      }
      if only != nil { return 1 }
      if point.interrupted == nil { return number }
      number += 1
    }
  }

  nonisolated(nonsending) private func crash(
    _ disk: InMemoryDisk, at planned: CrashPoint,
    in program: nonisolated(nonsending) (DurableControlPlane) async throws -> Void
  ) async throws -> CrashPoint {
    var point = planned
    disk.faults.operationsBeforeCrash = point.operationsBefore
    do {
      let plane = try await open(disk)
      defer { point.acknowledged = plane.snapshot().applied }
      try await plane.closing(after: program)
      point.hasProgramReturned = true
    } catch {
      guard disk.interruption != nil else { throw error }
    }
    point.interrupted = disk.interruption
    disk.crash(point.survival)
    return point
  }

  private func open(_ disk: InMemoryDisk) async throws(NodeFault) -> DurableControlPlane {
    try await DurableControlPlane.open(on: disk, configuration: configuration)
  }
}
