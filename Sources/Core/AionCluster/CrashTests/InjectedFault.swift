import AionMetadata
import AionModel
import AionPlane
import Synchronization

/// The one fault of a run of a `CrashTest` that the program survives, as it would in a group.
final class InjectedFault: InjectedFaults {
  /// The raw value is the millions of the crash point's number, and the rest is the `ordinal`.
  enum Kind: Int, CaseIterable {
    case lostWrite = 1
    case appliedWrite
    case repeatedClosure
    case lostHold

    var option: CrashTest.Faults {
      switch self {
      case .lostWrite, .appliedWrite: .unknownOutcomes
      case .repeatedClosure: .repeatedClosures
      case .lostHold: .lostHolds
      }
    }

    var firstNumber: Int { rawValue * InjectedFault.numbersOfKind + 1 }
  }

  static let numbersOfKind = 1_000_000

  let kind: Kind
  /// Which write or transaction of the program it hits, from 1 on.
  private let ordinal: Int
  private let state = Mutex<(count: Int, hit: CommandBatch?)>((0, nil))
  private let brokenHold = Mutex<FencingHold?>(nil)

  /// Nil for the number of a loss of power.
  init?(number: Int) {
    guard let kind = Kind(rawValue: number / Self.numbersOfKind) else { return nil }
    self.kind = kind
    ordinal = number % Self.numbersOfKind
  }

  /// Counts a write of the program.
  func hits(write batch: CommandBatch) -> Bool { kind.option == .unknownOutcomes && count(batch) }

  /// Counts a transaction whose closure has run for the first time.
  func repeatsClosure(writing batch: @autoclosure () -> CommandBatch) -> Bool {
    kind == .repeatedClosure && count(batch())
  }

  /// Counts a write once for each hold that it is under.
  ///
  /// - Returns: The hold to take away before it.
  func hold(toBreakBefore batch: CommandBatch, in state: ClusterSnapshot) -> FencingHold? {
    guard kind == .lostHold,
      let hold = FencingHold.all(of: batch, in: state).first(where: { _ in count(batch) })
    else { return nil }
    brokenHold.withLock { $0 = hold }
    return hold
  }

  func hasBrokenHold(takenAt index: LogIndex) -> Bool { brokenHold.withLock { $0?.index == index } }

  private func count(_ batch: CommandBatch) -> Bool {
    state.withLock { state in
      state.count += 1
      if state.count == ordinal { state.hit = batch }
      return state.count == ordinal
    }
  }

  /// Nil if the program has had too few writes or transactions.
  var words: String? {
    guard let writes = state.withLock({ $0.hit })?.summaryOfWrites else { return nil }
    let hold = brokenHold.withLock { $0?.key.words } ?? ""
    return switch kind {
    case .lostWrite: "write \(ordinal) threw outcomeUnknown, and was not applied: \(writes)"
    case .appliedWrite: "write \(ordinal) threw outcomeUnknown, and was applied: \(writes)"
    case .repeatedClosure: "the closure of transaction \(ordinal) ran twice: \(writes)"
    case .lostHold: "the hold \(hold) was lost before this write under it: \(writes)"
    }
  }
}

/// Stands between a program and its log, and lets one write meet the fault.
final class FaultyWriter: EmbeddedWriter {
  private let log: EmbeddedLog
  private let fault: InjectedFault

  init(log: EmbeddedLog, fault: InjectedFault) {
    self.log = log
    self.fault = fault
  }

  var faults: (any InjectedFaults)? { fault }

  func write(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    if let hold = fault.hold(toBreakBefore: batch, in: log.state) {
      // The batch then fails its own condition, as it would in a group. The task is detached, so
      // that the cancellation of the writer does not concern the deletion.
      _ = await Task.detached { [log] in try await log.write(hold.deletion) }.result
    }
    guard fault.hits(write: batch) else { return try await log.write(batch) }
    if fault.kind == .appliedWrite { _ = try? await log.write(batch) }
    throw .outcomeUnknown
  }

  func writeAndWait(_ batch: CommandBatch) throws(ClusterError) -> Applied {
    guard fault.hits(write: batch) else { return try log.writeAndWait(batch) }
    if fault.kind == .appliedWrite { _ = try? log.writeAndWait(batch) }
    throw .outcomeUnknown
  }
}
