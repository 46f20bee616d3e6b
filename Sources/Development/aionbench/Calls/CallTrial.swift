import AionCluster

/// One round of measurements on one store. Each answer is checked. The stores get the same keys in
/// the same round, and the time to make names and records does not count.
struct CallTrial {
  let store: any KeyStore
  let workload: CallWorkload
  let round: Int
  /// The file that `import` reads.
  let exportPath: String
  /// How long a short call is repeated.
  let duration: Duration

  private var clock: ContinuousClock { ContinuousClock() }
  /// Nil for an embedded store.
  private var server: CallServer? { (store as? any ServedKeyStore)?.server }

  /// - Parameter transactions: Those that this round loads.
  /// - Returns: The figure, in the unit of the call's title; nil if the store has no such call.
  func measure(
    _ call: Call, loading transactions: ArraySlice<ArraySlice<Int>>
  ) async throws
    -> Double?
  {
    switch call {
    case .load: try await load(transactions).seconds * 1e3
    case .get: try await repeating(call, get).seconds * 1e6
    case .readFour: try await repeating(call, readFour).seconds * 1e6
    case .keyPage: try await repeating(call, keyPage).seconds * 1e6
    case .valuePage: try await repeating(call, valuePage).seconds * 1e6
    case .allValues: try await allValues().seconds * 1e3
    case .oneKey: try await oneKey().seconds * 1e6
    case .count: try await repeating(call, count).seconds * 1e6
    case .put: try await repeating(call, put).seconds * 1e6
    case .delete: try await repeating(call, delete).seconds * 1e6
    case .memory: Double(try await memory()) / 1_048_576
    case .snapshot: try await (server?.saveSnapshot()).map { $0.seconds * 1e3 }
    case .opening: try await opening().seconds * 1e3
    case .deletion: try await deletion().seconds * 1e3
    case .import:
      try await (server?.replaceKeys(by: exportPath, holding: workload)).map { $0.seconds * 1e3 }
    }
  }

  /// The mean time of a full transaction.
  private func load(_ transactions: ArraySlice<ArraySlice<Int>>) async throws -> Duration {
    var time = Duration.zero
    var puts = 0
    for numbers in transactions {
      let entries = numbers.map { (key: workload.name($0), value: workload.record($0)) }
      time += try await clock.measure { try await store.put(entries) }
      puts += entries.count
    }
    if let number = transactions.last?.last { try await requireRecord(number) }
    return time * workload.putsPerTransaction / puts
  }

  /// The mean of the times that `body` returns.
  private func repeating(
    _ call: Call, _ body: (inout SplitMix64) async throws -> Duration
  ) async throws -> Duration {
    // Each row reads other keys, so that none finds them in the processor's cache.
    let row = Call.allCases.prefix { $0 != call }.count
    var random = SplitMix64(seed: UInt64(round * Call.allCases.count + row))
    var time = Duration.zero
    var calls = 0
    while time < duration {
      time += try await body(&random)
      calls += 1
    }
    return time / calls
  }

  private func get(using random: inout SplitMix64) async throws -> Duration {
    let number = Int.random(in: 0..<workload.count, using: &random)
    let name = workload.name(number)
    return try await clock.measure {
      try require(await store.get(name)?.checksum == workload.checksum(number), "a get")
    }
  }

  private func readFour(using random: inout SplitMix64) async throws -> Duration {
    let numbers = (0..<4).map { _ in Int.random(in: 0..<workload.count, using: &random) }
    let names = numbers.map(workload.name)
    return try await clock.measure {
      let records = try await store.getTogether(names)
      try require(
        records.elementsEqual(numbers) { $0?.checksum == workload.checksum($1) },
        "a read of four keys")
    }
  }

  private func keyPage(using random: inout SplitMix64) async throws -> Duration {
    let number = Int.random(in: 0..<workload.count - Call.pageLength, using: &random)
    let start = workload.name(number)
    let last = workload.name(number + Call.pageLength)
    return try await clock.measure {
      let names = try await store.names(after: start, limit: Call.pageLength)
      try require(names.count == Call.pageLength && names.last == last, "a page of keys")
    }
  }

  private func valuePage(using random: inout SplitMix64) async throws -> Duration {
    let number = Int.random(in: 0..<workload.count - Call.pageLength, using: &random)
    let start = workload.name(number)
    return try await clock.measure {
      let entries = try await store.entries(after: start, limit: Call.pageLength)
      try require(
        entries.elementsEqual(number + 1...number + Call.pageLength) {
          $0.value.checksum == workload.checksum($1)
        }, "a page of values")
    }
  }

  private func count(using random: inout SplitMix64) async throws -> Duration {
    let number = Int.random(in: 1..<workload.count, using: &random)
    let name = workload.name(number)
    return try await clock.measure {
      try require(await store.count(before: name) == number, "a count")
    }
  }

  private func allValues() async throws -> Duration {
    let expected = workload.tally
    return try await clock.measure {
      try require(await store.tallyAll() == expected, "the listing of all values")
    }
  }

  /// The time between two commits.
  private func oneKey() async throws -> Duration {
    let name = workload.name(0)
    try await store.put(workload.record(0), at: name)
    let start = clock.now
    let commits = try await sum(over: 0..<Call.tasksOnOneKey) { _ in
      var commits = 0
      repeat {
        try await store.raiseVersion(of: name)
        commits += 1
      } while clock.now < start + duration
      return commits
    }
    let time = clock.now - start
    try require(await store.get(name)?.version == commits, "the version after \(commits) commits")
    return time / commits
  }

  private func put(using random: inout SplitMix64) async throws -> Duration {
    let number = Int.random(in: 0..<workload.count, using: &random)
    let name = workload.name(number)
    // A put that changes nothing could skip the disk.
    let record = workload.record(number, version: .random(in: 1..<1_000_000, using: &random))
    let time = try await clock.measure { try await store.put(record, at: name) }
    try require(await store.get(name)?.version == record.version, "the version after a put")
    return time
  }

  /// The key is put back afterwards.
  private func delete(using random: inout SplitMix64) async throws -> Duration {
    let number = Int.random(in: 1..<workload.count, using: &random)
    let name = workload.name(number)
    let time = try await clock.measure { try await store.delete(name) }
    let next = try await store.names(after: workload.name(number - 1), limit: 1)
    try require(next != [name], "the listing after a delete")
    try await store.put(workload.record(number), at: name)
    return time
  }

  /// A server is measured as the earlier rows have left it, and an embedded store once opened.
  private func memory() async throws -> Int {
    guard let server else { return try await opening().bytes }
    return try await server.residentBytes()
  }

  private func opening() async throws -> OpeningCost {
    try await store.compact()
    let cost = try await store.reopen()
    try await requireRecord(workload.count - 1)
    return cost
  }

  /// The longest put of a writer that keeps writing the first key.
  private func deletion() async throws -> Duration {
    let name = workload.name(0)
    let pause = try await longestWrite { version in
      let record = workload.record(0, version: version)
      return try await clock.measure { try await store.put(record, at: name) }
    } during: {
      try await store.deleteAll()
      // A store may free the keys after it has answered.
      try await Task.sleep(for: duration)
    }
    try require(await store.names(after: name, limit: 1).isEmpty, "the listing after the deletion")
    return pause
  }

  private func requireRecord(_ number: Int) async throws {
    let found = try await store.get(workload.name(number))
    try require(found?.text == workload.record(number).text, "the value of key \(number)")
  }

  private func require(_ isRight: Bool, _ subject: @autoclosure () -> String) throws {
    guard isRight else { throw BenchmarkFailure("\(store.title): \(subject()) is wrong") }
  }
}
