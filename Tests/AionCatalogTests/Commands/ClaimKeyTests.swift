import AionCatalog
import AionModel
import Testing

@Suite("Idempotency keys that last for a time")
struct ClaimKeyTests {
  private var state = ClusterState()
  private var ages = IdempotencyKeyAges()
  private var now = Duration.zero

  init() { state.apply(CommandBatch(.raiseFeatureLevel(to: 7)), at: 1) }

  private func batch(_ number: Int, fingerprint: UInt64 = 1) -> CommandBatch {
    CommandBatch([.applyOnce(key: Array("\(number)".utf8), fingerprint: fingerprint)])
  }

  @discardableResult
  private mutating func log(_ batch: CommandBatch) -> BatchOutcome {
    state.apply(batch, at: state.snapshot.applied.next)
  }

  /// As a leader does it.
  @discardableResult
  private mutating func write(
    _ number: Int, _ commands: [Command] = [], by credential: String = ""
  ) throws(ClusterError) -> Applied {
    var batch = batch(number)
    batch.commands += commands
    batch.origin = ChangeOrigin(author: .init(role: "writer", credential: credential, address: ""))
    return try log(try ages.claiming(batch, in: state.snapshot, at: now)).get()
  }

  private func knows(_ number: Int) -> Bool {
    state.snapshot.hasApplied(key: Array("\(number)".utf8))
  }

  @Test("A key goes only when it is two minutes old, and is not among the newest 65,536")
  mutating func forgotten() throws {
    let count = IdempotentWrite.limits.count
    log(batch(0))
    for number in 1..<count + 20 { try write(number) }
    now = .seconds(1)
    try write(-1)
    now = IdempotencyKeyAges.lifetime - .milliseconds(1)
    try write(-2)
    #expect(knows(0))
    now = IdempotencyKeyAges.lifetime
    try write(-3)
    #expect(!knows(0))
    #expect(knows(1), "the leader has seen it applied only a second later")
    now += .seconds(1)
    for number in [-4, -5] { try write(number) }
    #expect(state.snapshot.keyClaims.count == count)
    #expect(!knows(24))
    #expect(knows(25))
    ages = IdempotencyKeyAges()
    now += .seconds(3_600)
    try write(-6)
    #expect(knows(25), "a new leader does not know the age of any key")
  }

  @Test("Each of the two commands repeats the outcomes of both, also after a restart")
  mutating func repeated() throws {
    let old = try log(batch(1)).get()
    let plain = try write(2, [.putMetadata([1], value: [2]), .deleteMetadata([1])])
    let created = try write(3, [.createDatabase("shop")])
    let digest = state.snapshot.digest
    state = ClusterState(try state.snapshot.fetched(at: .newest))
    #expect(try [write(1), write(2), write(3)] == [old, plain, created])
    #expect(try log(batch(3)).get() == created)
    #expect(log(batch(2, fingerprint: 9)) == .failure(Refusals.keyReused(plain.index)))
    #expect(throws: ClusterError.self) { try write(4, [.createDatabase("shop")]) }
    #expect(!knows(4))
    #expect(state.snapshot.digest == digest)
  }

  @Test("In a full room the credential with the most keys waits, and its retries do not")
  mutating func full() throws {
    let room = ByteCount(8 * 256)
    let busy = ClusterError.busy(.idempotencyKeys(limit: room))
    ages = IdempotencyKeyAges(room: room)
    try write(0, by: "quiet")
    for number in 1..<8 { try write(number, by: "flood") }
    #expect(throws: busy) { try write(8, by: "flood") }
    #expect(try write(7, by: "flood").index == 9)
    for number in 9...10 { try write(number, by: "quiet") }
    #expect(throws: busy) { try write(11, by: "third") }
  }

  @Test("Long outcomes go after two minutes although they are few, so no client waits for ever")
  mutating func longOutcomes() throws {
    ages = IdempotencyKeyAges(room: .mebibytes(33))
    let commands =
      [.beginTxn(.local)] + Array(repeating: Command.raiseFeatureLevel(to: 7), count: 60_000)
    var number = 0
    while (try? write(number, commands)) != nil { number += 1 }
    #expect((30..<40).contains(number))
    now = .seconds(1)
    #expect(throws: ClusterError.self) { try write(number) }
    now += IdempotencyKeyAges.lifetime
    try write(number)
    #expect(!knows(0))
  }

  @Test("Below level 7 the leader logs the batch as it is")
  mutating func belowLevel() throws {
    state = ClusterState()
    log(CommandBatch(.raiseFeatureLevel(to: 6)))
    #expect(try ages.claiming(batch(1), in: state.snapshot, at: now) == batch(1))
  }
}

extension CommandRow {
  static let claim = CommandRow(weight: 0) { _ in
    .claimKey([1], fingerprint: 1, owner: 1, expiredThrough: 1)
  }
  .sample(
    .claimKey([107], fingerprint: 7, owner: 8, expiredThrough: 9), #"once for the key "k""#,
    #"{"kind":"claimKey","key":"k","fingerprint":7,"owner":8,"expiredThrough":9}"#)
}
