public import AionLog
public import AionModel
public import AionNode
public import AionWire

/// A state machine with a memory of its recent steps: the digest of each state, and the outcome of
/// each command. So members can be compared at every index, and not only where they stop.
///
/// The member runs it like any other state machine. Its files and snapshots are those of `Base`.
public struct Watched<Base: StateMachine>: StateMachine {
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
  public struct Outcome: Sendable {
    /// The index of the command's entry.
    public var index: LogIndex
    /// The outcome or the refusal of `Base`.
    public var result: Result<Base.Outcome, ClusterError>
  }

  /// The state, with the steps that led to it.
  public struct View: Sendable {
    /// The state of `Base`.
    public var base: Base.View
    var trail: [Step]
  }

  static var longestTrail: Int { 512 }

  /// The initial state of `Base`, without steps.
  public init() { self.init(Base()) }

  /// Keeps the steps of the view: after a failed sync they may not be checked yet.
  public init(_ view: View) {
    self.init(Base(view.base))
    trail = view.trail
  }

  private init(_ base: Base) {
    self.base = base
    digest = Base.summary(of: base.view).digest
  }

  public static func decode(_ bytes: [UInt8]) throws(WireError) -> Base.Command {
    try Base.decode(bytes)
  }

  public static func levels(of command: Base.Command) -> CommandLevels {
    Base.levels(of: command)
  }

  public static func featureLevel(of view: View) -> FeatureLevel {
    Base.featureLevel(of: view.base)
  }

  public mutating func apply(
    _ command: Base.Command, at index: LogIndex
  ) -> Result<Outcome, ClusterError> {
    let result = base.apply(command, at: index)
    let isReported = base.change(by: command, at: index, to: result) != nil
    note(index, Entry(command: command, result: result), isReported: isReported)
    return .success(Outcome(index: index, result: result))
  }

  public mutating func advance(to index: LogIndex) {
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
  public func change(
    by command: Base.Command, at index: LogIndex, to outcome: Result<Outcome, ClusterError>
  ) -> Base.Change? {
    base.change(by: command, at: index, to: outcome.flatMap(\.result))
  }

  /// The view of the watched state machine, together with its trail.
  public var view: View { View(base: base.view, trail: trail) }

  public static func summary(of view: View) -> StateSummary { Base.summary(of: view.base) }

  public static func encode(
    _ view: View, write: ([UInt8], Int) throws(LogFault) -> Void
  ) throws(LogFault) {
    try Base.encode(view.base, write: write)
  }

  public static func decode(
    at index: LogIndex, next: () throws(NodeFault) -> [UInt8]?
  ) throws(NodeFault) -> View {
    View(base: try Base.decode(at: index, next: next), trail: [])
  }
}
