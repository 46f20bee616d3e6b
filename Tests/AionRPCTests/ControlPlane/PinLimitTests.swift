import AionRPC
import Testing

@Suite("The limits of pinned states")
struct PinLimitTests {
  private let pins = PinnedStates()
  private var state = ClusterState()
  private var tickets: UInt64 = 0

  init() { apply([.raiseFeatureLevel(to: .newest)]) }

  private mutating func apply(_ commands: [Command]) {
    state.apply(CommandBatch(commands), at: state.snapshot.applied.next)
  }

  /// Replaces the value of one key.
  private mutating func write(_ size: ByteCount = .zero) {
    apply([.putMetadata([0], value: [UInt8](repeating: 0, count: size.bytes))])
  }

  private func account(_ client: String) -> PinnedStates.Account {
    pins.account(of: ChangeOrigin(author: .init(role: "reader", credential: client, address: "")))
  }

  @discardableResult
  private mutating func pin(
    by client: String, isContinued: Bool = false, isFinished: Bool = false
  ) -> LogIndex {
    let index = state.snapshot.applied
    tickets += 1
    account(client).keep(
      state.snapshot, for: StatePin(ticket: tickets, index: isContinued ? index : nil),
      isFinished: isFinished)
    return index
  }

  private func isKept(_ index: LogIndex) -> Bool { account("").state(at: index) != nil }
  private func review() { pins.review { state.snapshot } }

  @Test("Writes to one key are charged once, and writes to many keys for each")
  mutating func memory() {
    let keys = (0..<3_000).map { Array("\($0)".utf8) }
    apply(keys.map { .putMetadata($0, value: [UInt8](repeating: 0, count: 1_000)) })
    let before = state.snapshot
    for _ in 0..<1_000 { apply([.putMetadata(keys[0], value: [1])]) }
    #expect(state.snapshot.extraMemory(of: before) < .kibibytes(8))
    apply(keys.map { .deleteMetadata($0) })
    #expect((3_000_000..<4_000_000).contains(state.snapshot.extraMemory(of: before).bytes))
  }

  @Test("The catalog counts, and so does a state that was loaded anew")
  mutating func otherMemory() throws {
    write(.mebibytes(1))
    apply((0..<1_000).map { .upsertRole(ClusterRoleDescriptor(name: "r\($0)")) })
    let before = state.snapshot
    apply(
      (0..<1_000).map { .upsertRole(ClusterRoleDescriptor(name: "r\($0)", connectionLimit: 1)) })
    #expect((50_000..<500_000).contains(state.snapshot.extraMemory(of: before).bytes))
    var decoder = SnapshotDecoder()
    try decoder.read(before.encoded())
    let loaded = try decoder.finish(appliedThrough: before.applied)
    #expect(loaded.extraMemory(of: before) > .mebibytes(1))
  }

  @Test("A client that begins ever more listings pushes out neither another's nor its long one")
  mutating func greedy() {
    let modest = pin(by: "anna")
    write()
    let long = pin(by: "bob", isContinued: true)
    write()
    for _ in 0..<2 * PinnedStates.mostPins { pin(by: "bob") }
    write()
    let late = pin(by: "carl")
    #expect(pins.count <= PinnedStates.mostPins)
    #expect([modest, long, late].map(isKept) == [true, true, true])
  }

  @Test("When there are too many pins, those of finished listings go first")
  mutating func finished() {
    let finished = pin(by: "anna", isFinished: true)
    write()
    for _ in 0..<PinnedStates.mostPins { pin(by: "bob") }
    #expect(!isKept(finished))
    #expect(pins.count == PinnedStates.mostPins)
  }

  @Test(
    "When they take too much memory, the finished go, or else those of the largest client",
    arguments: [true, false])
  mutating func tooLarge(isFinished: Bool) {
    let oldest = pin(by: "anna")
    var indexes: [LogIndex] = []
    for _ in 0..<140 {
      write(.mebibytes(1))
      indexes.append(pin(by: "bob", isFinished: isFinished))
    }
    review()
    #expect(isKept(oldest))
    #expect((isFinished ? 0...0 : 90...128).contains(indexes.count(where: isKept)))
  }

  @Test("States that all keep too much alive are all dropped")
  mutating func deletion() {
    for key in 0..<130 as Range<UInt8> {
      apply([.putMetadata([1, key], value: [UInt8](repeating: 0, count: 1 << 20))])
    }
    for client in 0..<10 {
      write()
      pin(by: "\(client)")
    }
    review()
    #expect(pins.count == 10)
    apply([.deleteMetadataPrefix([1])])
    review()
    #expect(pins.count == 0)
  }
}
