public import AionCatalog
package import AionModel

/// A command of the state machine, with its encoded form.
public struct Submission<Command: Sendable>: Sendable {
  /// The command, which this member applies without decoding it.
  public var command: Command
  /// The encoded `command`. The caller's thread encodes it, and not the member's.
  public var encoded: [UInt8]

  @inlinable
  public init(_ command: Command, encoded: [UInt8]) {
    self.command = command
    self.encoded = encoded
  }
}

extension Submission<CommandBatch> {
  /// Encodes a command batch of the catalog.
  @inlinable
  public init(_ batch: CommandBatch) { self.init(batch, encoded: batch.encoded()) }
}

/// Identifies a submission and its reply.
///
/// It is a number and not the waiting caller itself. So the member does not depend on its callers,
/// and its code is the same in a service and in a simulation.
@frozen
package struct SubmissionID: Identity {
  /// Submissions that are proposed together have consecutive numbers.
  package var rawValue: UInt64

  @inlinable
  package init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// The reply to a submission.
package struct Reply<Outcome: Sendable>: Sendable {
  /// The submission that this answers.
  package var id: SubmissionID
  /// The result of applying the command, or the reason why there is none.
  package var outcome: Result<Outcome, ClusterError>

  /// The reply to the submission `id`.
  package init(id: SubmissionID, outcome: Result<Outcome, ClusterError>) {
    self.id = id
    self.outcome = outcome
  }
}
