import AionModel

extension KeyStep {
  /// Makes the step as a call of its own.
  func run(on plane: some CommandProposer) async throws -> [String] {
    let space = Self.keyspace
    switch self {
    case .get, .getMany, .list, .count: return try await read(from: plane)
    case .put(let key, let serial, let ttl):
      try await plane.put(Self.value(serial: serial, after: []), at: key.name, in: space, ttl: ttl)
    case .add(let amount, let key):
      let sum = try await plane.add(
        amount, to: key.name, in: space, atLeast: Self.sums.lowerBound,
        atMost: Self.sums.upperBound)
      return [Self.words(key, sum)]
    case .delete(let key): try await plane.delete(key.name, from: space)
    case .deleteAll(let bounds):
      _ = try await plane.propose(
        space.range(after: bounds.after?.name, before: bounds.before?.name).deletion)
    }
    return []
  }

  /// Makes the step in a transaction whose earlier steps have got these answers.
  func run(in edit: AtomicEdit, after answers: [[String]]) async throws -> [String] {
    let space = Self.keyspace
    switch self {
    case .get, .getMany, .list, .count: return try await read(from: edit)
    case .put(let key, let serial, let ttl):
      try edit.put(Self.value(serial: serial, after: answers), at: key.name, in: space, ttl: ttl)
    case .add(let amount, let key):
      try edit.add(
        amount, to: key.name, in: space, atLeast: Self.sums.lowerBound,
        atMost: Self.sums.upperBound)
    case .delete(let key): try edit.delete(key.name, from: space)
    case .deleteAll(let bounds):
      try edit.apply(space.range(after: bounds.after?.name, before: bounds.before?.name).deletion)
    }
    return []
  }

  private func read(from reader: some KeyReader) async throws -> [String] {
    let space = Self.keyspace
    switch self {
    case .get(let key): return [Self.words(key, try await reader.get(key.name, from: space))]
    case .getMany(let keys):
      let values = try await reader.get(keys.map(\.name), from: space)
      return zip(keys, values).map(Self.words)
    case .list(let bounds, let isReversed, let limit):
      let entries = try await reader.list(
        space, after: bounds.after?.name, before: bounds.before?.name, reversed: isReversed,
        limit: limit)
      return entries.map { Self.words(space.prefix + $0.key, $0.value) }
    case .count(let bounds):
      let count = try await reader.count(
        space, after: bounds.after?.name, before: bounds.before?.name)
      return ["\(count)"]
    case .put, .add, .delete, .deleteAll: return []
    }
  }
}

extension String {
  /// The key without the prefix of its keyspace.
  fileprivate var name: String { String(dropFirst(KeyStep.keyspace.prefix.count)) }
}
