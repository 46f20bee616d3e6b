package import AionLog
package import AionModel
package import AionNode
package import AionWire

/// A state machine with a memory of its recent steps: the digest of each state, and the outcome of
/// each command. So members can be compared at every index, and not only where they stop.
///
/// The member runs it like any other state machine. Its files and snapshots are those of `Base`.
package struct Watched<Base: StateMachine>: StateMachine {
  private var base: Base
  private var digest: SnapshotDigest
  private var trail: [Step] = []

  /// A step to the state at an index.
  struct Step: Sendable {
    var index: LogIndex
    var digest: SnapshotDigest
    /// Nil if the entry was not for the state machine.
    var entry: Entry?
    /// Whether the state has changed and no change was published.
    var isUnreported: Bool
  }

  /// A command with its outcome.
  struct Entry: Sendable {
    var command: Base.Command
    var result: Result<Base.Outcome, ClusterError>
  }

  /// The outcome of a command with its index. A refused command has an index, too.
  package struct Outcome: Sendable {
    /// The index of the command's entry.
    package var index: LogIndex
    /// The outcome or the refusal of `Base`.
    package var result: Result<Base.Outcome, ClusterError>
  }

  /// The state, with the steps that led to it.
  package struct View: Sendable {
    /// The state of `Base`.
    package var base: Base.View
    var trail: [Step]
  }

  static var longestTrail: Int { 512 }

  /// The initial state of `Base`, without steps.
  package init() { self.init(Base()) }

  /// Keeps the steps of the view: after a failed sync they may not be checked yet.
  package init(_ view: View) {
    self.init(Base(view.base))
    trail = view.trail
  }

  private init(_ base: Base) {
    self.base = base
    digest = Base.summary(of: base.view).digest
  }

  package static func decode(_ bytes: [UInt8]) throws(WireError) -> Base.Command {
    try Base.decode(bytes)
  }

  package static func levels(of command: Base.Command) -> CommandLevels {
    Base.levels(of: command)
  }

  package static func featureLevel(of view: View) -> FeatureLevel {
    Base.featureLevel(of: view.base)
  }

  package mutating func apply(
    _ command: Base.Command, at index: LogIndex
  ) -> Result<Outcome, ClusterError> {
    let result = base.apply(command, at: index)
    let isReported = base.change(by: command, at: index, to: result) != nil
    note(index, Entry(command: command, result: result), isReported: isReported)
    return .success(Outcome(index: index, result: result))
  }

  package mutating func advance(to index: LogIndex) {
    base.advance(to: index)
    note(index, nil, isReported: false)
  }

  private mutating func note(_ index: LogIndex, _ entry: Entry?, isReported: Bool) {
    if trail.count >= Self.longestTrail { trail.removeAll(keepingCapacity: true) }
    let before = digest
    digest = Base.summary(of: base.view).digest
    trail.append(
      Step(
        index: index, digest: digest, entry: entry, isUnreported: digest != before && !isReported))
  }

  /// The change that `Base` reports for the command.
  package func change(
    by command: Base.Command, at index: LogIndex, to outcome: Result<Outcome, ClusterError>
  ) -> Base.Change? {
    base.change(by: command, at: index, to: outcome.flatMap(\.result))
  }

  /// The view of the watched state machine, together with its trail.
  package var view: View { View(base: base.view, trail: trail) }

  package static func summary(of view: View) -> StateSummary { Base.summary(of: view.base) }

  package static func encode(
    _ view: View, write: ([UInt8], Int) throws(LogFault) -> Void
  ) throws(LogFault) {
    try Base.encode(view.base, write: write)
  }

  package static func decode(
    at index: LogIndex, next: () throws(NodeFault) -> [UInt8]?
  ) throws(NodeFault) -> View {
    View(base: try Base.decode(at: index, next: next), trail: [])
  }
}
