import AionModel
import AionText
import AionWire

/// Everything about one case of `Command`, in one file. No requirement has a default, so the
/// compiler names what a new command lacks.
///
/// The bytes, fields, checks and effects of a released command never change, because opening a
/// directory replays its log.
protocol CatalogCommand: Sendable {
  /// The name of the case.
  static var kind: String { get }
  /// Its field in `aion.v1.Command` (Docs/schema/aion/v1/command.proto).
  static var field: UInt32 { get }

  /// For a new command, a level that no release has. Below it, `apply` is not called.
  var levels: CommandLevels { get }
  /// Who may propose it.
  var proposer: Proposer { get }
  /// What a `Review` looks at. Unlike the checks of `apply`, these may grow with each release.
  var hazards: [Hazard] { get }
  /// The keys of the metadata that it reads or writes.
  var keys: CommandKeys { get }
  /// The objects that it concerns.
  var subjects: CommandSubjects { get }
  /// Its values by name, for programs.
  var fields: JSONFields { get }

  /// Describes it on one line, for people.
  func write(to words: inout Words)
  /// Writes the fields of its message.
  func encode(into writer: inout WireWriter)
  /// Reads the message that `encode` wrote.
  static func read(_ message: MessageFields, names: inout NodeNames) throws(WireError) -> Command
  /// Makes all checks, and only then changes the state: nothing undoes a single refused command.
  func apply(to state: inout ClusterState) throws(ClusterError) -> CommandOutcome
}

/// An operation on any command. It is generic, so that the optimizer specializes it for each
/// struct and no command is boxed.
protocol CommandVisitor {
  associatedtype Target
  associatedtype Output
  associatedtype Failure: Error

  static func visit<Each: CatalogCommand>(
    _ command: Each, _ target: inout Target
  ) throws(Failure) -> Output
}

extension CommandLevels {
  /// The levels of a command that came with this feature level.
  static func since(_ level: FeatureLevel) -> Self { Self(needed: level, known: level) }
}
