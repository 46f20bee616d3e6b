import AionCluster

/// The calls that an application makes on its own keys. No two tasks share a key, so no transaction
/// runs twice.
struct AccountWorkload {
  private static let names = (0..<1_024).map { "\($0)" }

  private let bank: PlaneBank<DurableControlPlane>

  init(_ plane: DurableControlPlane) { bank = PlaneBank(plane: plane) }

  static func fill(_ path: String) async throws {
    try await withDurableControlPlane(at: path) { try await Self($0).put(names.count, by: 64) }
  }

  func put(_ count: Int, by tasks: Int) async throws {
    try await share(count, among: tasks) { try await bank.open(Self.name($0)) }
  }

  func get(_ count: Int) async throws {
    try await share(count, among: 1) { _ = try await bank.account(Self.name($0)) }
  }

  func transfer(_ count: Int, by tasks: Int) async throws {
    try await share(count, among: tasks) {
      try await transfer(from: Self.name($0), to: Self.name($0 + tasks))
    }
  }

  /// The baseline counts two single gets, where `PlaneBank` gets both keys at once.
  private func transfer(from source: String, to target: String) async throws {
    try await bank.plane.atomically { edit in
      guard let first = try await edit.get(source, from: Account.all),
        let second = try await edit.get(target, from: Account.all)
      else { throw BenchmarkFailure("an account is missing") }
      try edit.put(first.adding(-1), at: source, in: Account.all)
      try edit.put(second.adding(1), at: target, in: Account.all)
    }
  }

  private static func name(_ number: Int) -> String { names[number % names.count] }

  private func share(
    _ count: Int, among tasks: Int, _ call: @escaping @Sendable (Int) async throws -> Void
  ) async throws {
    try await withThrowingDiscardingTaskGroup { group in
      for task in 0..<tasks {
        group.addTask {
          for number in stride(from: task, to: count, by: tasks) { try await call(number) }
        }
      }
    }
  }
}
