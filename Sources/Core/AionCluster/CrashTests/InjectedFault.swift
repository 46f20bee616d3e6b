import AionCatalog
import AionMetadata
import AionModel
import Synchronization

/// The one fault of a run of a `CrashTest` that the program survives, as it would in a group.
final class InjectedFault: Sendable {
  /// The raw value is the millions of the crash point's number, and the rest is the `ordinal`.
  enum Kind: Int, CaseIterable {
    case lostWrite = 1
    case appliedWrite
    case repeatedClosure

    var option: CrashTest.Faults { self == .repeatedClosure ? .repeatedClosures : .unknownOutcomes }
    var firstNumber: Int { rawValue * InjectedFault.numbersOfKind + 1 }
  }

  static let numbersOfKind = 1_000_000

  let kind: Kind
  /// Which write or transaction of the program it hits, from 1 on.
  private let ordinal: Int
  private let state = Mutex<(count: Int, hit: CommandBatch?)>((0, nil))

  /// Nil for the number of a loss of power.
  init?(number: Int) {
    guard let kind = Kind(rawValue: number / Self.numbersOfKind) else { return nil }
    self.kind = kind
    ordinal = number % Self.numbersOfKind
  }

  /// Counts a write of the program.
  func hits(write batch: CommandBatch) -> Bool { kind != .repeatedClosure && count(batch) }

  /// Counts a transaction whose closure has run for the first time.
  func hits(closureWriting batch: CommandBatch) -> Bool { kind == .repeatedClosure && count(batch) }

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
    return switch kind {
    case .lostWrite: "write \(ordinal) threw outcomeUnknown, and was not applied: \(writes)"
    case .appliedWrite: "write \(ordinal) threw outcomeUnknown, and was applied: \(writes)"
    case .repeatedClosure: "the closure of transaction \(ordinal) ran twice: \(writes)"
    }
  }
}

extension DurableControlPlane: ClosureRepeater {
  package func repeatsClosure(writing batch: @autoclosure () -> CommandBatch) -> Bool {
    fault?.hits(closureWriting: batch()) ?? false
  }
}
