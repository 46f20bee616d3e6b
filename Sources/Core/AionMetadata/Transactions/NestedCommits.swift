import AionCatalog
public import AionModel
import Synchronization

/// What other transactions have committed from inside the closure of one.
///
/// An inner transaction commits by itself, and often changes what the outer one has read. The outer
/// closure then runs again, and so does the inner commit: one call would write a hundred times. So
/// once the closure runs again after an inner commit, the next one on that plane is refused.
final class NestedCommits: Sendable {
  private struct State {
    /// The index is nil if the outcome is not known.
    var first: (batch: CommandBatch, index: LogIndex?)?
    var count = 0
    var refusesMore = false
  }

  /// Of the closure in which this task runs, or from which it was started.
  @TaskLocal static var innermost: NestedCommits?

  private let plane: ObjectIdentifier
  private let outer = NestedCommits.innermost
  private let state = Mutex(State())

  init(on plane: ObjectIdentifier) { self.plane = plane }

  func noteRerun() { state.withLock { $0.refusesMore = $0.first != nil } }

  /// A task that the closure has started may go on, and is then inside nothing.
  func noteEnd() { state.withLock { $0.refusesMore = false } }

  /// Nil if there was no inner commit.
  var words: String? {
    let (first, count) = state.withLock { ($0.first, $0.count) }
    guard let (batch, index) = first else { return nil }
    let others = count > 1 ? " (and \(count - 1) more after it)" : ""
    return "a transaction inside its closure "
      + (index.map { "has committed at index \($0)" } ?? "may have committed")
      + "\(others): \(batch.summaryOfWrites)"
  }
}

// MARK: - As an inner transaction

extension NestedCommits {
  private var enclosing: some Sequence<NestedCommits> {
    sequence(state: outer) { next in
      defer { next = next?.outer }
      return next
    }.lazy.filter { [plane] in $0.plane == plane }
  }

  /// - Throws: `Refusals.nestedTransaction`.
  func checkCommit() throws(ClusterError) {
    guard outer != nil else { return }
    for transaction in enclosing where transaction.state.withLock({ $0.refusesMore }) {
      if let words = transaction.words { throw Refusals.nestedTransaction(words) }
    }
  }

  /// - Parameter index: Nil if the outcome is not known.
  func noteCommit(of batch: CommandBatch, at index: LogIndex?) {
    guard outer != nil else { return }
    for transaction in enclosing {
      transaction.state.withLock { state in
        state.first = state.first ?? (batch, index)
        state.count += 1
      }
    }
  }
}

extension CommandBatch {
  /// Its first writes, for an error.
  package var summaryOfWrites: String {
    let writes = commands.filter { !$0.isCondition }
    guard !writes.isEmpty else { return "no write" }
    return writes.prefix(3).map(\.description).joined(separator: "; ")
      + (writes.count > 3 ? "; and \(writes.count - 3) more" : "")
  }
}

extension Refusals {
  /// A transaction was to commit inside the closure of another, which runs again after an earlier
  /// inner commit.
  public static let nestedTransaction = NamedRefusal(
    "25001",  // active_sql_transaction
    beginning: "a nested transaction would commit again, because the outer one is repeated"
  ) { (written: String) in
    ". Before, \(written). That stays. Pass the edit to the inner function, instead of calling "
      + "atomically in it"
  }
}
