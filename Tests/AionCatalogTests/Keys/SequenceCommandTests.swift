import AionCatalog
import AionModel
import Testing

@Suite("Blocks of a sequence's numbers")
struct SequenceCommandTests {
  /// The index at which a copy of a directory goes on at `WallTime.present`.
  private static let limit = (1_800_000_000 - 1_735_689_600) << 20
  var machine: Machine

  init() throws { machine = try .shop(with: .raiseFeatureLevel(to: 7)) }

  private mutating func reserve(
    _ count: Int, of name: UInt8 = 1, from first: Int = 1, at time: WallTime? = .present
  ) throws(ClusterError) -> [CommandOutcome] {
    try machine.apply(.reserveNumbers([name], count: count, first: first, at: time)).outcomes
  }

  private mutating func code(refusing count: Int, from first: Int, at time: WallTime?) -> String? {
    machine.refusal(of: .reserveNumbers([1], count: count, first: first, at: time))?.sqlState
  }

  @Test("Blocks follow each other, and a first number only ever raises a sequence")
  mutating func blocks() throws {
    #expect(try reserve(10) == [.reserved(first: 1)])
    #expect(try reserve(5) == [.reserved(first: 11)])
    #expect(try reserve(5, from: 100) == [.reserved(first: 100)])
    #expect(try reserve(5, from: 0) == [.reserved(first: 105)])
    #expect(try reserve(5, of: 2, from: 0) == [.reserved(first: 0)])
  }

  @Test("A sequence is no key: it takes no room, moves no version, and no deletion lowers it")
  mutating func noKey() throws {
    try machine.apply(.setMetadataRoom(.zero))
    #expect(try machine.bumps(of: .reserveNumbers([1], count: 10)) == .state)
    #expect(machine.snapshot.metadata([1]) == nil)
    try machine.apply(
      .deleteMetadata([1]), .deleteMetadataPrefix([1]), .deleteMetadataRange(from: [0], before: nil)
    )
    #expect(try reserve(1) == [.reserved(first: 11)])
  }

  @Test(
    "A count or a first number out of range is refused",
    arguments: [(0, 1), (-1, 1), (1_048_577, 1), (1, -1)])
  mutating func invalid(count: Int, first: Int) {
    #expect(code(refusing: count, from: first, at: .present) == "ZA003")
  }

  @Test("There are at most 65,536 sequences, and those go on")
  mutating func tooMany() throws {
    let names = (0..<65_536).map { [UInt8($0 >> 8), UInt8($0 & 255)] }
    try machine.apply(CommandBatch(names.map { .reserveNumbers($0, count: 1) }))
    #expect(throws: Refusals.overLimit(("sequences", 65_537, 65_536))) { try reserve(1) }
    #expect(try machine.apply(.reserveNumbers([0, 0], count: 1)).outcomes == [.reserved(first: 2)])
  }

  @Test("No block reaches the index that a copy would get now, which rises each second")
  mutating func limitByClock() throws {
    #expect(code(refusing: 3, from: Self.limit - 2, at: .present) == "ZA145")
    #expect(code(refusing: 1, from: .max, at: .present) == "ZA145")
    #expect(try reserve(2, from: Self.limit - 2) == [.reserved(first: Self.limit - 2)])
    #expect(code(refusing: 1, from: 1, at: .present) == "ZA145")
    let later = WallTime(sinceEpoch: WallTime.present.sinceEpoch + .seconds(1))
    #expect(try reserve(1 << 20, at: later) == [.reserved(first: Self.limit)])
  }

  @Test("Without a right clock, numbers stay below 2^40", arguments: [nil, WallTime.epoch])
  mutating func withoutClock(time: WallTime?) throws {
    let last = 1 << 40 - 1
    #expect(try reserve(1, from: last, at: time) == [.reserved(first: last)])
    #expect(code(refusing: 1, from: 1, at: time) == "ZA145")
  }

  @Test(
    "After a restore or a copy every sequence goes on above all that the original has given",
    arguments: [true, false])
  mutating func replacedLog(isRestore: Bool) throws {
    _ = try reserve(10)
    let saved = machine.snapshot
    // The original gives the highest numbers that it may, also of a sequence that is new.
    for name: UInt8 in [1, 2] { _ = try reserve(1, of: name, from: Self.limit - 1) }
    let start =
      isRestore
      ? try saved.refounded(at: .present, savedAt: nil)
      : try saved.skipped(at: .present, lastWrite: nil)
    machine = Machine(state: ClusterState(start))
    let index = Int(start.applied.rawValue)
    #expect(index >= Self.limit)
    #expect(try reserve(10) == [.reserved(first: index + 1)])
    #expect(try reserve(10, of: 2) == [.reserved(first: index + 2)])
    machine = Machine(state: ClusterState(try machine.snapshot.fetched(at: .newest)))
    #expect(try reserve(10) == [.reserved(first: index + 11)])
  }

  @Test("A restored log stays below the next restore, also by a clock that is behind")
  mutating func restoredTwice() throws {
    let saved = machine.snapshot
    let first = try saved.refounded(at: .present, savedAt: nil)
    let next = Int(try saved.refounded(at: first.endOfFirstSecond, savedAt: nil).applied.rawValue)
    machine = Machine(state: ClusterState(first))
    #expect(try reserve(1, from: next - 1, at: .epoch) == [.reserved(first: next - 1)])
    #expect(code(refusing: 1, from: 1, at: first.endOfFirstSecond) == "ZA145")
  }
}
