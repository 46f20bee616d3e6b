import AionServer

// Jobs under two indexes. The model has the rank of a job as its value.
extension TogetherRun {
  struct Job: Codable {
    let rank: Int
    let isOdd: Bool
  }

  static let jobs = Keyspace<Job>("job/")
  private static let byRank = jobs.uniqueIndex(Field("rank", \.rank))
  private static let byParity = jobs.index(Field("isOdd", \.isOdd), Field("rank", \.rank))

  var indexSteps: [TogetherStep] {
    [
      .init("a job", 24, putJob), .init("a pick", 6, pickJob),
      .init("a deletion of jobs", 2, deleteJobs), .init("a rebuilt index", 2, rebuildIndex),
    ]
  }

  func createIndexes() async throws {
    try await plane.createIndex(Self.byRank)
    try await plane.createIndex(Self.byParity)
  }

  func compareIndexes() async throws {
    let ranks = model.values(under: "job/")
    let keys = ranks.sorted { $0.value < $1.value }.map(\.key)
    try require(await plane.list(Self.byRank).map(\.key), equals: keys, "the jobs by rank")
    let odd = try await plane.list(Self.byParity.within(true)).map(\.key)
    try require(odd, equals: keys.filter { ranks[$0, default: 0] % 2 == 1 }, "the odd jobs")
    try require(store.state.flawOfIndexes, equals: nil, "the flaw of the indexes")
  }

  /// The key that has the rank may be overdue, and not deleted yet.
  private func putJob() async throws {
    let (name, rank) = ("\(below(6))", below(10))
    let ttl: Duration? = below(2) == 0 ? nil : .seconds(1 + below(30))
    let isTaken = model.values(under: "job/").contains { $0.key != name && $0.value == rank }
    note("\(name) with \(rank) for \(ttl as Any)")
    do {
      let job = Job(rank: rank, isOdd: rank % 2 == 1)
      let index = try await plane.put(job, at: name, in: Self.jobs, ttl: ttl)
      let entry = Entry(value: rank, deadline: ttl.map { now + $0 })
      model.commit(["job/" + name: entry], under: "job/", at: index)
    } catch {
      guard Refusals.duplicate ~= error, isTaken else { throw error }
      return
    }
    try require(isTaken, equals: false, "whether another job has the rank")
  }

  private func pickJob() async throws {
    let (isOdd, end) = (below(2) == 1, below(12))
    let (name, index) = try await plane.atomicallyWithIndex { edit in
      let job = try await edit.pick(from: Self.byParity.within(isOdd), before: end)
      if let job { try edit.delete(job.key, from: Self.jobs) }
      return job?.key
    }
    let due = model.values(under: "job/").filter { ($1 % 2 == 1) == isOdd && $1 < end }
    try require(name.map(due.keys.contains) ?? due.isEmpty, equals: true, "\(name as Any) is due")
    if let name { model.commit(["job/" + name: nil], under: "job/", at: index ?? .zero) }
  }

  private func deleteJobs() async throws {
    let end = "\(1 + below(6))"
    try await plane.deleteAll(from: Self.jobs, before: end)
    for name in model.values(under: "job/").keys where name < end {
      model.entries["job/" + name] = nil
    }
    model.forgetChanges()
  }

  private func rebuildIndex() async throws {
    try require(await plane.dropIndex(Self.byParity), equals: true, "whether the index existed")
    try await putJob()
    try await createIndexes()
    // As a rival would, whose own build has failed meanwhile.
    let index = try IndexDefinition(prefix: Array("job/".utf8), by: "rank", isUnique: true)
    let drop = try await plane.propose(.dropUnfinishedIndex(index))
    commands.insert("dropUnfinishedIndex")
    try require(drop.hasChanges, equals: false, "whether a finished index was dropped")
  }
}

extension TogetherModel {
  var hasJobsOfOneRank: Bool {
    let ranks = values(under: "job/").values
    return Set(ranks).count < ranks.count
  }
}
