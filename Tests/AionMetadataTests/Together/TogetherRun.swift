import AionServer

/// One random history. The chapters have its steps.
final class TogetherRun {
  struct Mismatch: Error, CustomStringConvertible {
    let description: String
  }

  typealias Entry = TogetherModel.Entry

  static let everything = Keyspace<Int>("")
  /// The prefixes that the model has. Locks and renewed keys are checked where they are written.
  static let prefixes = ["account/", "fs/", "job/", "login/", "n/"]

  let store: TogetherStore
  var model = TogetherModel()
  var random: SplitMix64
  var issued: Set<Int> = []
  var shopID = DatabaseID.cluster
  private(set) var trace: [String] = []
  /// The kinds that were proposed or logged, and those that a state has had.
  var commands: Set<String> = []
  private(set) var records: Set<String> = []
  var watcher: TogetherWatcher?
  private var noted = LogIndex.zero

  var plane: any ChangeSource & ClusterCatalog { store.plane }
  var now: WallTime { store.clock.wall }

  init(seed: UInt64, in folder: String) async throws {
    random = SplitMix64(seed: seed)
    store = TogetherStore(in: folder)
    try await store.open(asMember: false)
    for name in 0..<4 { model.entries["account/\(name)"] = Entry(value: TogetherModel.money / 4) }
    model.entries[TogetherModel.fileCount] = Entry(value: 0)
    for (key, entry) in model.entries.sorted(by: { $0.key < $1.key }) {
      try await plane.put(entry.value, at: key, in: Self.everything)
    }
    try await createIndexes()
  }

  func play(steps: Int) async throws {
    let choices = (writeSteps + indexSteps + dataSteps).flatMap {
      repeatElement($0, count: $0.weight)
    }
    for _ in 0..<steps {
      let step = pick(choices)
      trace.append("\(step.name) on \(store.isMember ? "a member" : "an embedded store")")
      try await step.run()
      noteKinds()
      model.expire(at: now)
      // A comparison has overdue keys deleted, so some steps must come without one before them.
      if below(3) == 0 { try await compare() }
    }
    try await compare()
  }

  func compare() async throws {
    model.expire(at: now)
    try require(await storedEntries(), equals: model.entries, "the keys")
    if let shop = model.shop, !model.isShopDropped {
      try require(await storedEntries(under: "", in: shopID), equals: shop, "the database's keys")
    }
    try checkInvariants()
    try await compareIndexes()
  }

  func checkInvariants() throws {
    let sum = model.values(under: "account/").values.reduce(0, +)
    try require(sum, equals: TogetherModel.money, "the sum of the accounts")
    let count = model.entries[TogetherModel.fileCount]?.value
    try require(count, equals: model.values(under: "fs/file/").count, "the counter of files")
  }

  func storedEntries() async throws -> [String: Entry] {
    var all: [String: Entry] = [:]
    for prefix in Self.prefixes { all.merge(try await storedEntries(under: prefix)) { $1 } }
    return all
  }

  private func storedEntries(
    under prefix: String, in database: DatabaseID = .cluster
  ) async throws -> [String: Entry] {
    let page = try await plane.ask(
      MetadataQuery(prefix: MetadataKey(database: database, bytes: Array(prefix.utf8))))
    return Dictionary(
      uniqueKeysWithValues: page.entries.map { entry in
        // The only number of a job is its rank.
        let digits = entry.value.filter("-0123456789".utf8.contains)
        let value = Int(String(decoding: digits, as: UTF8.self)) ?? .min
        return (
          String(decoding: entry.key, as: UTF8.self),
          Entry(value: value, deadline: entry.expiry?.deadline)
        )
      })
  }

  func noteKinds() {
    let state = store.state
    let logged = try? plane._parts.feed?.newest(
      in: min(noted, state.applied).next..<state.applied.next)
    commands.formUnion((logged?.changes ?? []).flatMap(\.batch.commands).map(\.kind))
    noted = state.applied
    for kind in ClusterSnapshot.recordKinds where kind.count(in: state) > 0 {
      records.insert(kind.kind.name)
    }
  }

  func note(_ detail: String) { trace[trace.count - 1] += "; \(detail)" }

  func require<Value: Equatable>(_ found: Value, equals wanted: Value, _ subject: String) throws {
    guard found != wanted else { return }
    guard let found = found as? [String: Entry], let wanted = wanted as? [String: Entry] else {
      throw Mismatch(description: "\(subject): \(found), and the model has \(wanted)")
    }
    let keys = Set(found.keys).union(wanted.keys).sorted().filter { found[$0] != wanted[$0] }
    let lines = keys.map { "\($0) is \(found[$0] as Any), and not \(wanted[$0] as Any)" }
    throw Mismatch(description: "\(subject): \(lines.joined(separator: "; "))")
  }

  func below(_ end: Int) -> Int { .random(in: 0..<end, using: &random) }
  func pick<Element>(_ all: [Element]) -> Element { all[below(all.count)] }
}

/// One kind of step, and how often it comes.
struct TogetherStep {
  let name: String
  let weight: Int
  let run: () async throws -> Void

  init(_ name: String, _ weight: Int, _ run: @escaping () async throws -> Void) {
    self.name = name
    self.weight = weight
    self.run = run
  }
}

/// A copy of all keys that only a watch keeps up.
struct TogetherWatcher {
  private var follower: MetadataFollower
  private var copy = MetadataFollower.Entries()

  init(on plane: any CommandProposer) {
    let all = MetadataKey(database: .cluster, bytes: [])
    follower = MetadataFollower(of: MetadataQuery(prefix: all), on: plane)
  }

  /// - Parameter index: The index at which a key was written.
  mutating func values(through index: LogIndex) async throws -> [String: String] {
    while follower.reached ?? .zero < index {
      switch try await follower.next() {
      case .all(let entries): copy = entries
      case .edits(let edits, let at):
        for edit in edits { copy.set(edit.key, in: .cluster, to: edit.value, at: at) }
      }
    }
    return Dictionary(
      uniqueKeysWithValues: copy.elements.map {
        (String(decoding: $0.bytes, as: UTF8.self), String(decoding: $1.value, as: UTF8.self))
      })
  }
}
