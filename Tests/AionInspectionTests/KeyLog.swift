import AionInspection
import AionLog
import AionModel
import AionPlane
import Synchronization

/// A log of writes to keys, and the state that it leads to. Its first batch is entry 2.
struct KeyLog {
  let shop: Workshop
  private(set) var state = ClusterState()

  init(_ batches: [CommandBatch] = [], limits: LogLimits = Workshop.limits) throws {
    shop = try Workshop(limits: limits)
    try add([CommandBatch(.raiseFeatureLevel(to: .newest))] + batches)
  }

  mutating func add(_ batches: [CommandBatch]) throws {
    for batch in batches { state.apply(batch, at: state.snapshot.applied.next) }
    try shop.write(batches, commit: state.snapshot.applied.rawValue)
  }

  static func range(under prefix: String, in database: DatabaseID = .cluster) -> MetadataRange {
    MetadataRange(under: MetadataKey(database: database, bytes: Array(prefix.utf8)))
  }

  func steps(
    under prefix: String = "", in database: DatabaseID = .cluster,
    _ selection: ChangeSelection = ChangeSelection()
  ) throws -> [KeyHistory.Step] {
    let range = Self.range(under: prefix, in: database)
    var history = try KeyHistory(of: [range], in: try shop.data(), selection)
    var steps: [KeyHistory.Step] = []
    while let step = try history.next() { steps.append(step) }
    return steps
  }

  func plan(
    under prefix: String = "", _ selection: ChangeSelection, now: WallTime = Workshop.time(100)
  ) throws -> UndoPlan {
    let changes = try SelectedChanges(
      of: Self.range(under: prefix), in: try shop.data(), selection, now: now)
    var present: [[UInt8]: MetadataEntry] = [:]
    for key in changes.keys { present[key] = state.snapshot.metadata(key) }
    return UndoPlan(of: changes, present: present, now: now)
  }

  /// Writes the plan, and adds its batches to the log.
  ///
  /// - Parameters:
  ///   - meanwhile: What others write after the plan was made.
  ///   - rival: What others write just before each attempt of the undo, by its number from 1.
  mutating func carryOut(
    _ plan: UndoPlan, because reason: String? = nil, after meanwhile: CommandBatch...,
    rival: @escaping @Sendable (Int) -> Command? = { _ in nil }
  ) async throws {
    let plane = InMemoryControlPlane(
      log: InMemoryLog(state.snapshot, clock: { Workshop.time(100) }))
    for batch in meanwhile { _ = try plane.propose(batch) }
    try await plan.write(to: Contested(base: plane, rival: rival), because: reason)
    while state.snapshot.applied < plane.snapshot().applied {
      for change in try await plane.changePage(from: state.snapshot.applied.next).changes {
        // A refused batch is no change, but has an index.
        let refused = Int(change.index.rawValue - state.snapshot.applied.next.rawValue)
        try add(Array(repeating: CommandBatch([]), count: refused) + [change.batch])
      }
    }
  }

  mutating func undo(_ selection: ChangeSelection, because reason: String? = nil) async throws {
    try await carryOut(plan(selection), because: reason)
  }

  /// Such as `a=1 b=2`.
  var contents: String {
    state.snapshot.metadata(prefix: []).entries.map { "\($0.key.text)=\($0.value.text)" }
      .joined(separator: " ")
  }
}

private final class Contested: CommandProposer {
  let base: InMemoryControlPlane
  let rival: @Sendable (Int) -> Command?
  private let attempts = Atomic(0)

  init(base: InMemoryControlPlane, rival: @escaping @Sendable (Int) -> Command?) {
    self.base = base
    self.rival = rival
  }

  var wrappedPlane: (any CommandProposer)? { base }
  var now: WallTime { base.now }

  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    if let command = rival(attempts.add(1, ordering: .relaxed).newValue) {
      // A task of its own, so that it does not get the reason of the undo.
      _ = await Task.detached { [base] in try await base.propose(command) }.result
    }
    return try await (base as any CommandProposer).propose(batch)
  }

  func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer {
    try base.read(body)
  }

  func snapshot() -> ClusterSnapshot { base.snapshot() }
}

extension CommandBatch {
  init(_ commands: Command..., by name: String, because cause: String? = nil) {
    self.init(commands)
    origin = ChangeOrigin(author: .init(name: name), cause: cause)
  }
}

extension Command {
  static func set(_ key: String, _ value: String, in database: DatabaseID = .cluster) -> Command {
    .putMetadata(Array(key.utf8), value: Array(value.utf8), in: database)
  }

  static func set(_ key: String, _ value: String, until second: Int64) -> Command {
    .put(Array(key.utf8), value: Array(value.utf8), in: .cluster, .at(Workshop.time(second)))
  }

  static func add(_ amount: Int, to key: String, atLeast: Int? = nil, atMost: Int? = nil) -> Command
  {
    .addToMetadata(Array(key.utf8), amount: amount, atLeast: atLeast, atMost: atMost)
  }

  static func expire(_ key: String, since index: LogIndex) -> Command {
    .expireMetadata(Array(key.utf8), in: .cluster, since: index)
  }

  static func unset(_ key: String) -> Command { .deleteMetadata(Array(key.utf8)) }
  static func unset(under prefix: String) -> Command { .deleteMetadataPrefix(Array(prefix.utf8)) }
}

extension ChangeSelection {
  init(_ entries: ClosedRange<LogIndex>, by author: String? = nil) {
    self.init(from: .index(entries.lowerBound), through: .index(entries.upperBound), by: author)
  }
}

extension [UInt8] {
  var text: String { String(decoding: self, as: UTF8.self) }
}

extension [KeyHistory.Step] {
  /// Such as `3 a: 1 → -`.
  var lines: [String] {
    flatMap { step in
      step.edits.map {
        "\(step.index) \($0.key.bytes.text): \($0.old?.value.text ?? "-") → "
          + ($0.new?.value.text ?? "-")
      }
    }
  }
}

extension UndoPlan {
  /// Such as `a=1 if 5`, `n+3` and `b: written since`.
  var lines: [String] {
    writes.map { write in
      switch write.step {
      case .put(let value, _): "\(write.key.bytes.text)=\(value.text) if \(write.index)"
      case .delete: "\(write.key.bytes.text)=- if \(write.index)"
      case .add(let amount): write.key.bytes.text + (amount < 0 ? "" : "+") + "\(amount)"
      }
    } + skips.map { "\($0.bytes.text): \($1.rawValue)" }
  }
}
