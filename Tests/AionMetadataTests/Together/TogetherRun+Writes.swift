import AionServer
import ServerSupport

// What a program does with its keys, and the time that passes meanwhile.
extension TogetherRun {
  private static let ids = NumberSequence("file")

  var writeSteps: [TogetherStep] {
    [
      .init("a transaction", 20, transaction), .init("a put", 12, put),
      .init("an addition", 12, add), .init("a deletion", 5, delete), .init("a get", 8, get),
      .init("a transfer", 20, transfer), .init("a new file", 16, createFile),
      .init("a removed file", 8, removeFile), .init("a login", 12, logIn),
      .init("a scope", 2, scope), .init("a lock", 2, hold), .init("a renewal", 2, renew),
      .init("a repeated write", 4, repeatWrite), .init("the database", 24, useShop),
      .init("time", 16, passTime),
    ]
  }

  private func someTTL() -> Duration? { below(3) == 0 ? nil : .seconds(1 + below(30)) }
  private func someNumber() -> String { pick(SerialModel.Step.keys) }

  /// A frozen process does not sweep.
  private func passTime() async {
    store.clock.advance(by: .seconds(below(12)))
    if below(2) == 0 { await store.sweep() } else { note("without a sweep") }
  }

  private func transaction() async throws {
    let steps = (0...below(5)).map { _ in SerialModel.Step(isWrite: below(5) < 2, &random) }
    note("\(steps)")
    let seen = try await plane.atomically { edit in
      var seen: [String] = []
      for step in steps { seen.append(try await step.run(in: edit)) }
      return seen
    }
    var values = model.values(under: "n/")
    // A put keeps the expiry of a key whose value the transaction has read.
    var read = Set<String>()
    for (step, answer) in zip(steps, seen) {
      read.formUnion(step.keysRead(in: values))
      try require(answer, equals: step.run(in: &values), "\(step)")
      read.formIntersection(values.keys)
      if case .put(let key, _) = step, !read.contains(key) {
        model.entries["n/" + key]?.deadline = nil
      }
      for key in SerialModel.Step.keys {
        let deadline = model.entries["n/" + key]?.deadline
        model.entries["n/" + key] = values[key].map { Entry(value: $0, deadline: deadline) }
      }
    }
  }

  private func put() async throws {
    let (key, value, ttl) = (someNumber(), below(100), someTTL())
    try await plane.put(value, at: key, in: numbers, ttl: ttl)
    model.entries["n/" + key] = Entry(value: value, deadline: ttl.map { now + $0 })
  }

  private func add() async throws {
    let (key, amount, ttl) = (someNumber(), below(20) - 10, someTTL())
    var entry = model.entries["n/" + key] ?? Entry(value: 0)
    entry.value += amount
    entry.deadline = entry.deadline ?? ttl.map { now + $0 }
    let sum = try await plane.add(amount, to: key, in: numbers, ttl: ttl)
    try require(sum, equals: entry.value, "the sum of \(key)")
    model.entries["n/" + key] = entry
  }

  private func delete() async throws {
    let key = someNumber()
    let existed = model.entries.removeValue(forKey: "n/" + key) != nil
    try require(await plane.delete(key, from: numbers), equals: existed, "whether \(key) existed")
  }

  private func get() async throws {
    let (key, values) = (someNumber(), model.values(under: "n/"))
    switch below(4) {
    case 0: try require(await plane.get(key, from: numbers), equals: values[key], key)
    case 1: try require(await plane.get([key], from: numbers), equals: [values[key]], key)
    case 2: try require(await plane.count(numbers), equals: values.count, "the count")
    default:
      let first = Array(values.keys.sorted().prefix(2))
      try require(await plane.keys(numbers, limit: 2), equals: first, "the first keys")
    }
  }

  /// The same amount each time, so that balances often come back to earlier values.
  func transfer() async throws {
    let first = below(4)
    try await transfer(from: first, to: (first + 1 + below(3)) % 4)
  }

  func transfer(from payer: Int, to payee: Int) async throws {
    let (from, to) = ("account/\(payer)", "account/\(payee)")
    let (_, index) = try await plane.atomicallyWithIndex { edit in
      for (key, amount) in [(from, -10), (to, 10)] {
        let balance = try await edit.get(key, from: Self.everything) ?? 0
        try edit.put(balance + amount, at: key, in: Self.everything)
      }
    }
    note("\(from) to \(to) at \(index ?? .zero)")
    let writes = [from: -10, to: 10].reduce(into: [String: Entry?]()) {
      $0[$1.key] = Entry(value: (model.entries[$1.key]?.value ?? 0) + $1.value)
    }
    model.commit(writes, under: "account/", at: index ?? .zero)
  }

  func createFile() async throws {
    let (id, index) = try await plane.atomicallyWithIndex { edit in
      let id = try await edit.next(Self.ids)
      try edit.put(1, at: "fs/file/\(id)", in: Self.everything)
      try edit.add(1, to: TogetherModel.fileCount, in: Self.everything)
      return id
    }
    note("\(id) at \(index ?? .zero)")
    try require(issued.insert(id).inserted, equals: true, "whether the id \(id) is new")
    model.commit(["fs/file/\(id)": Entry(value: 1)], adding: 1, under: "fs/", at: index ?? .zero)
  }

  private func removeFile() async throws {
    let names = model.values(under: "fs/file/").keys.sorted()
    guard !names.isEmpty else { return }
    let key = "fs/file/" + pick(names)
    let (_, index) = try await plane.atomicallyWithIndex { edit in
      try edit.delete(key, from: Self.everything)
      try edit.add(-1, to: TogetherModel.fileCount, in: Self.everything, atLeast: 0)
    }
    note("\(key) at \(index ?? .zero)")
    model.commit([key: nil], adding: -1, under: "fs/", at: index ?? .zero)
  }

  private func logIn() async throws {
    let (key, value, ttl) = ("login/\(below(3))", below(100), someTTL())
    try require(await plane.get(key, from: Self.everything), equals: model.entries[key]?.value, key)
    let index = try await plane.put(value, at: key, in: Self.everything, ttl: ttl)
    note("\(key) for \(ttl as Any) at \(index)")
    model.commit(
      [key: Entry(value: value, deadline: ttl.map { now + $0 })], under: "login/", at: index)
  }

  private func scope() async throws {
    let workers = Keyspace<Int>("worker/")
    let seen = try await plane.withKey(7, at: "own", in: workers, ttl: .hour) { [plane] in
      try await plane.get("own", from: workers)
    }
    try require(seen, equals: 7, "the key in its scope")
    try require(await plane.get("own", from: workers), equals: nil, "the key after its scope")
  }

  private func hold() async throws {
    let (key, value, holds) = (someNumber(), below(100), Keyspace<HoldOwner>("hold/"))
    try await plane.whileHolding("job", in: holds, ttl: .hour) { [plane] _ in
      try await plane.put(value, at: key, in: numbers)
    }
    model.entries["n/" + key] = Entry(value: value)
    try require(await plane.count(holds), equals: 0, "the keys of a released lock")
  }

  /// The key of a process that renews it once, and dies.
  private func renew() async throws {
    let (key, ttl) = (Array("worker/dead".utf8), Duration.seconds(10))
    let index = try await plane.putMetadata(key, value: [0x31], expiry: .unlessRenewed(within: ttl))
    store.clock.advance(by: ttl / 2)
    _ = try await plane.propose(.renewMetadata(key, expecting: index))
    for stays in [true, false] {
      await store.sweep()
      store.clock.advance(by: ttl * 3 / 4)
      await store.sweep()
      try require(await plane.metadata(key) != nil, equals: stays, "whether a renewed key stays")
    }
  }

  private func repeatWrite() async throws {
    let (key, once) = (someNumber(), Array("\(random.next())".utf8))
    let batch = CommandBatch([
      .applyOnce(key: once, fingerprint: 1), .addToMetadata(Array("n/\(key)".utf8), amount: 1),
    ])
    for _ in 0..<2 { _ = try await plane.propose(batch) }
    model.entries["n/" + key, default: Entry(value: 0)].value += 1
  }

  private func useShop() async throws {
    guard model.shop != nil else {
      shopID = try await plane.createDatabase(CreateDatabaseRequest("shop")).id
      model.shop = [:]
      model.isShopDropped = false
      return
    }
    let command: Command
    switch (model.isShopDropped, below(8)) {
    case (true, 0..<3): command = .purge(.database(shopID))
    case (true, _): command = .undrop(.database(shopID))
    case (false, 0): command = .dropDatabase(shopID)
    case (false, 1): command = .dropIdleDatabase(shopID)
    case (false, 2..<5): command = .dropKeeping(.database(shopID))
    case (false, _):
      let (key, ttl) = (someNumber(), someTTL())
      try await plane.put(1, at: key, in: Keyspace<Int>("", in: shopID), ttl: ttl)
      model.shop?[key] = Entry(value: 1, deadline: ttl.map { now + $0 })
      return
    }
    note("\(command)")
    _ = try await plane.propose(command)
    commands.insert(command.kind)
    model.isShopDropped = command.kind == "dropKeeping"
    if !["dropKeeping", "undrop"].contains(command.kind) { model.shop = nil }
  }
}
