import AionLog
import AionModel
import AionNode
import AionPlane

/// Tests that a program leaves a usable catalog wherever the power fails.
///
/// It runs the program against a real `DurableControlPlane` on a simulated disk: first without a
/// fault, and then once for each crash point. Each of those runs cuts the power at the next sync,
/// and each entry has a sync of its own, also if several tasks write at once. After each run it
/// opens what is left, and calls the check.
///
///     try await CrashTest().run { plane in
///       try await createTenant("acme", on: plane)
///     } check: { plane, _ in
///       let state = plane.snapshot()
///       try #require((state.role(named: "acme") == nil) == (state.database(named: "acme") == nil))
///     }
///
/// The test cuts the power twice at each write: in one run the disk loses the write, and in the
/// other it keeps it. The entry that sets the feature level of a new directory takes two runs as
/// well. With the first run, and one in which the power fails after the program has ended, a
/// program with one write takes six runs.
///
/// The crash points are the same in every run, unless the program writes from several tasks.
/// Swift's scheduler decides the order of such writes, and the test does not try other orders.
///
/// If a crash leaves a lock behind, `whileHolding` in the recovery or the check takes it over at
/// once, as on a real disk.
///
/// A cluster does three more things to a program, and `faults` adds runs for those. After each such
/// run, the recovery and the check run without any fault.
public struct CrashTest: Sendable {
  /// Faults after which the program goes on. Each run has one, and no loss of power.
  public struct Faults: OptionSet, Hashable, Sendable {
    public let rawValue: Int

    public init(rawValue: Int) { self.rawValue = rawValue }

    /// Each write in turn throws `outcomeUnknown`: once without an effect, and once after it was
    /// applied. The program may end with any error then.
    public static let unknownOutcomes = Faults(rawValue: 1)
    /// The closure of each `atomically` in turn runs twice, as after a conflict, unless it has only
    /// one attempt. The program must not fail for that.
    public static let repeatedClosures = Faults(rawValue: 2)
    /// Before each write under a lock in turn, the lock is lost, and the write throws
    /// `Refusals.holdLost`. As after a freeze, the body is not cancelled before that write. The
    /// program may end with any error then.
    public static let lostHolds = Faults(rawValue: 4)
    /// Later releases may add to it.
    public static let all: Faults = [.unknownOutcomes, .repeatedClosures, .lostHolds]
  }

  /// The settings of the control planes.
  public var configuration: DurableConfiguration
  /// What to try in the program besides losses of power; nothing by default.
  public var faults: Faults = []
  /// How long the power stays off. Otherwise the clock of a test stands still, unless the program
  /// calls `advanceTime(by:)`.
  public var downtime = Duration.zero
  /// The number of the only crash point to try, to repeat a failure; nil for all. Zero is the run
  /// without a fault.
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

  /// A test that also tries these faults.
  public init(
    configuration: DurableConfiguration = DurableConfiguration(), faults: Faults, only: Int? = nil
  ) {
    self.init(configuration: configuration, only: only)
    self.faults = faults
  }

  /// - Parameters:
  ///   - prepare: Writes the state that the program begins with. It runs once, without a crash.
  ///   - program: After the power has failed, its writes throw `storageFailed`. It must end then.
  ///   - check: Gets the reopened control plane, and throws if the state is wrong. It may write, to
  ///     run the program's own recovery.
  /// - Returns: The number of runs.
  /// - Throws: `CrashTestFailure` for the first crash point whose check throws. An error of
  ///   `prepare`, or of the program without a fault, is thrown as it is.
  @discardableResult
  nonisolated(nonsending) public func run(
    preparing prepare: (nonisolated(nonsending) (DurableControlPlane) async throws -> Void)? = nil,
    _ program: nonisolated(nonsending) (DurableControlPlane) async throws -> Void,
    check: nonisolated(nonsending) (DurableControlPlane, CrashPoint) async throws -> Void
  ) async throws -> Int {
    let start = try await machine(preparedBy: prepare)
    var count = try await tryWithoutFault(from: start, in: program, check: check)
    var next = firstLossOfPower
    while let planned = next {
      let machine = start.copy()
      let point = try await crash(machine, at: planned, exactly: isExact, in: program)
      try await examine(machine, after: point, by: check)
      count += 1
      next = successor(of: point)
    }
    return try await count + tryFaults(from: start, in: program, check: check)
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
    let start = try await machine(preparedBy: prepare)
    var count = try await tryWithoutFault(from: start, in: program) { plane, point in
      try await recover(plane)
      try await check(plane, point)
    }
    var next = firstLossOfPower
    var inRecovery = CrashPoint(1)
    // The program runs each time, because it may also change things outside the control plane.
    while let planned = next {
      let machine = start.copy()
      var point = try await crash(machine, at: planned, exactly: isExact, in: program)
      let second: CrashPoint
      var recovering: DurableControlPlane?
      do {
        second = try await crash(machine, at: inRecovery, exactly: false) { plane in
          recovering = plane
          try await recover(plane)
        }
      } catch {
        try Task.checkCancellation()
        throw CrashTestFailure(point: point, cause: error, seenIn: recovering)
      }
      if !second.isAfterProgram {
        point.cutInRecovery = second.circumstances
        point.lastEntry = second.lastEntry
      }
      try await examine(machine, after: point) { plane, point in
        if !second.isAfterProgram { try await recover(plane) }
        try await check(plane, point)
      }
      count += 1
      inRecovery = second.nextDistinct ?? CrashPoint(1)
      if second.isAfterProgram { next = successor(of: point) }
    }
    let survived = try await tryFaults(from: start, in: program) { plane, point in
      try await recover(plane)
      try await check(plane, point)
    }
    return count + survived
  }

  private var firstLossOfPower: CrashPoint? {
    let number = only ?? 1
    guard number != CrashPoint.withoutFault.number else { return nil }
    return InjectedFault(number: number) == nil ? CrashPoint(number) : nil
  }

  private var isExact: Bool { isExhaustive || only != nil }

  private func successor(of point: CrashPoint) -> CrashPoint? {
    guard only == nil, point.interrupted != nil else { return nil }
    return isExhaustive ? CrashPoint(point.number + 1) : point.nextDistinct
  }

  nonisolated(nonsending) private func machine(
    preparedBy prepare: Program?
  ) async throws
    -> TestMachine
  {
    guard only ?? 0 >= 0 else { throw Refusals.invalidArgument("crash points count from 0") }
    let machine = TestMachine()
    if let prepare { try await open(machine).closing(after: prepare) }
    return machine
  }

  /// A check that fails here would also fail at some crash point, and send its reader in search of
  /// a fault that has nothing to do with it.
  ///
  /// - Returns: The number of runs.
  nonisolated(nonsending) private func tryWithoutFault(
    from start: TestMachine, in program: Program, check: Check
  ) async throws -> Int {
    var point = CrashPoint.withoutFault
    guard only == nil || only == point.number else { return 0 }
    try Task.checkCancellation()
    let machine = start.copy()
    let plane = try await open(machine)
    try await plane.closing(after: program)
    point.acknowledged = plane.snapshot().applied
    point.lastEntry = LastEntry(of: plane)
    point.hasProgramReturned = true
    // A check may count on the downtime, as one for expired keys does.
    machine.clock.advance(by: downtime)
    try await examine(machine, after: point, by: check)
    return 1
  }

  /// - Parameter isExact: If not, the crash waits for the end of the opening, and for a sync.
  nonisolated(nonsending) private func crash(
    _ machine: TestMachine, at planned: CrashPoint, exactly isExact: Bool, in program: Program
  ) async throws -> CrashPoint {
    try Task.checkCancellation()
    let disk = machine.disk
    let first = disk.operationCount
    var acknowledged = LogIndex.zero
    var lastEntry = LastEntry()
    var hasReturned = false
    var hadPowerAtReturn = false
    if isExact { disk.faults.operationsBeforeCrash = planned.operationsBefore }
    do {
      let plane = try await open(machine)
      defer {
        acknowledged = plane.snapshot().applied
        lastEntry = LastEntry(of: plane)
      }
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
    point.lastEntry = lastEntry
    point.hasProgramReturned = hasReturned
    point.interrupted = disk.interruption
    // The close finishes the writes that the program has not waited for.
    point.isAfterProgram = hadPowerAtReturn && !point.isInLog
    disk.crash(point.survival)
    machine.clock.advance(by: downtime)
    return point
  }

  nonisolated(nonsending) private func examine(
    _ machine: TestMachine, after point: CrashPoint, by check: Check
  ) async throws {
    var reopened: DurableControlPlane?
    do {
      let plane = try await open(machine)
      reopened = plane
      try await plane.closing { plane in
        try point.requireAcknowledged(in: plane.snapshot())
        try await check(plane, point)
      }
    } catch {
      throw CrashTestFailure(point: point, cause: error, seenIn: reopened)
    }
  }

  private func open(
    _ machine: TestMachine, with fault: InjectedFault? = nil
  ) async throws(NodeFault) -> DurableControlPlane {
    try await DurableControlPlane.open(
      on: machine.disk, configuration: configuration, clock: machine.clock,
      mark: TestMachine.directoryMark
    ) { log in
      guard let fault else { return log }
      return FaultyWriter(log: log, fault: fault)
    }
  }
}

// MARK: - Faults that the program survives

extension CrashTest {
  /// Moves each kind of fault on through the program, until a run ends before it.
  ///
  /// - Returns: The number of runs.
  nonisolated(nonsending) private func tryFaults(
    from start: TestMachine, in program: Program, check: Check
  ) async throws -> Int {
    let kinds = InjectedFault.Kind.allCases.filter { faults.contains($0.option) }
    var count = 0
    for first in only.map({ [$0] }) ?? kinds.map(\.firstNumber) {
      var number = first
      while let fault = InjectedFault(number: number) {
        let machine = start.copy()
        let point = try await survive(fault, as: CrashPoint(number), on: machine, in: program)
        try await examine(machine, after: point, by: check)
        count += 1
        guard only == nil, fault.words != nil else { break }
        number += 1
      }
    }
    return count
  }

  nonisolated(nonsending) private func survive(
    _ fault: InjectedFault, as planned: CrashPoint, on machine: TestMachine, in program: Program
  ) async throws -> CrashPoint {
    try Task.checkCancellation()
    let plane = try await open(machine, with: fault)
    var failure: (any Error)?
    do { try await plane.closing(after: program) } catch { failure = error }
    var point = planned
    point.acknowledged = plane.snapshot().applied
    point.lastEntry = LastEntry(of: plane)
    point.hasProgramReturned = failure == nil
    point.survivedFault = fault.words ?? CrashPoint.withoutFault.circumstances
    guard let failure else { return point }
    guard fault.words != nil, !Task.isCancelled else { throw failure }
    guard fault.kind != .repeatedClosure else {
      throw CrashTestFailure(point: point, cause: failure)
    }
    return point
  }
}

/// What outlasts a loss of power.
private struct TestMachine {
  /// Tells a new holder that a hold is from an earlier opening of this disk, so that it need not
  /// wait for the TTL. All copies share it, because each goes on as the only one.
  static let directoryMark = "crash test"

  var disk = InMemoryDisk()
  var clock = KeyClock(standingAt: .now)

  func copy() -> TestMachine {
    TestMachine(disk: disk.copy(), clock: KeyClock(standingAt: clock.wall))
  }
}
