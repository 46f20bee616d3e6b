import AionModel
import AionText
import AionWire

/// Everything about one case of `Command`, in one file. No requirement has a default, so the
/// compiler names what a new command lacks.
///
/// The bytes, fields, checks and effects of a released command never change, because opening a
/// directory replays its log.
///
/// ## Adding a command
///
/// 1. Write the struct in a new file, in AionCatalog's Keys/Commands or Databases/Commands. Copy
///    DropPolicy.swift, or SetPolicy.swift if the command writes a record. Add the function that
///    callers use to the file for its subject in Sources/Core/AionPlane/Calls.
/// 2. In Command.swift, add its case, its line in `accept`, and its entry in `decoders`.
/// 3. Add its message and field to Docs/schema/aion/v1/command.proto.
/// 4. Test its rules in the file for its subject in Tests/AionCatalogTests/Commands, as
///    RoleCommandTests.swift does. At the end of that file, add its `CommandRow`: a weight, a
///    random instance, and samples with words and JSON. Enter a new subject in `CommandRow.all`.
/// 5. Add the same rules to the second implementation, `ReferenceCluster`, with the command's level
///    and the versions that it moves.
/// 6. In CatalogCommands.swift, let the simulator propose it once the cluster has its level.
/// 7. In Docs/Reference/Semantics.md, say what it checks, changes and rejects, and give its level.
/// 8. If operators need it, add a subcommand in Sources/Programs/aionctl/Commands.
/// 9. If engines need it, add a `Write` in Sources/Service/AionHTTP/Routes. Save `/v1/openapi.json`
///    as Docs/schema/openapi.json, and add the route to the tour of `APITests`.
///
/// In the struct, `field` is the next number, without gaps, and `levels` is `.since` a level that
/// no release has. A command that carries a record returns the record's `properties` as its
/// `fields`. `apply` makes all checks first (`check(as:)` for a name), and then changes records by
/// `state.put` and `state.remove`. If nothing differs (`hasSameBytes`), it must not call those,
/// because they move a version.
///
/// `keys` is `.catalog` if the command uses no key of the metadata. `CommandKeysTests` compares
/// that declaration with what random commands change. A command with `.writes` is open to the role
/// `keys`, under that role's prefixes. A new kind of write needs a case of `KeyWrite` with its
/// `span`, and so does a put or a deletion that can fail for a new reason. Settling and rights need
/// only the span, and the compiler names the other places that must handle the case.
///
/// `hazards` says what the command's author may not have meant. A new `Hazard` gets its finding in
/// Reviewer.swift, and HTTP, SQL and `cautions(about:)` then warn of it. A subcommand of `aionctl`
/// calls `approve`, which rejects a mistake, and asks about a caution or a risk. If the effect
/// destroys rows, mark the finding with `isLoss`, and add the command to `concernsLosses`. Every
/// control plane then rejects it before it is logged.
///
/// ## Special cases
///
/// - If it moves neither version, set `movesNoVersion` in `subjects`. The check of a transaction's
///   new tables then looks past it (`checkExistingTables`).
/// - If it needs the time, the control plane that owns the log fills that in
///   (CommandBatch+Timing.swift).
/// - If clients of the previous release must follow it, translate it in `Change.readable`.
///   Otherwise their caches fetch the whole state after each such command.
/// - If it returns a value, add a case of `CommandOutcome`, its wire form in Applied+Wire.swift and
///   outcome.proto, and a sample in `OutcomeWireTests`. The compiler does not report a missing
///   decoding. An earlier release rejects an outcome that it does not know, so a new outcome
///   goes into the field that such a program skips (`isOfKeys`).
/// - If the function for callers reads the state first, use a `StateQuery` and `ask`. Otherwise a
///   client fetches the complete state for each call.
/// - If it sets a node's address, name the node as `registeredNode` in `subjects`. A node's
///   certificate then allows the command for that node alone.
/// - If it has a new error, declare that in the command's file with the next free SQLSTATE of class
///   ZA, and add a sample to `RefusalTextTests`. Copy `Refusals.tableExists` in
///   ClusterState+Tables.swift. `apply` throws `Refusals.tableExists(name)`, and a caller tests for
///   it with `if case Refusals.tableExists = error`.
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
