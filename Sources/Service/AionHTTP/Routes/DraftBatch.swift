import AionModel
import AionPlane
import AionRPC
import Synchronization

/// The commands of a request, before the values that they keep from the catalog are filled in.
struct DraftBatch {
  var batch: CommandBatch
  var build: IndexBuild?
  /// The places of the commands that replace a role and keep its password.
  private var keepers: Set<Int> = []
  /// The conditions that the client has not sent, with their places.
  private var requiredKeys: [(place: Int, key: MetadataKey)] = []

  private var state: ClusterSnapshot?

  init(_ batch: CommandBatch) { self.batch = batch }

  /// The catalog before the batch. It is read once for all commands.
  mutating func state(in call: Call) async throws -> ClusterSnapshot {
    if let state { return state }
    let read = try await call.state()
    state = read
    return read
  }

  mutating func append(_ command: Command) { batch.commands.append(command) }

  mutating func appendKeepingPassword(_ role: ClusterRoleDescriptor) {
    keepers.insert(batch.commands.count)
    append(.upsertRole(role))
  }

  /// For a put that keeps an expiry: it would bring back an expired key, for ever.
  mutating func requireKey(_ key: MetadataKey) {
    requiredKeys.append((batch.commands.count, key))
    append(.check(.existence(of: key)))
  }

  mutating func checkTemplates(in call: Call) async throws {
    for case .createDatabase(let request, _) in batch.commands {
      guard let template = request.template else { continue }
      if let refusal = try await state(in: call).objection(toTemplate: template) { throw refusal }
    }
  }

  /// Proposes the batch, and returns one outcome for each of the client's commands.
  func propose(in call: Call) async throws -> Applied {
    if let build { return try await build.carryOut(beginningWith: batch, in: call) }
    do {
      var applied = try await proposeKeepingPasswords(in: call)
      for (place, _) in requiredKeys.reversed() where place < applied.outcomes.count {
        applied.outcomes.remove(at: place)
      }
      return applied
    } catch let refusal as ClusterError {
      let missing = requiredKeys.first {
        refusal == Refusals.conditionFailed(StateCondition.existence(of: $0.key).words)
      }
      guard let key = missing?.key else { throw refusal }
      throw ClusterError.other(
        sqlState: refusal.sqlState,
        message:
          "\(key.words) does not exist, so it has no expiry to keep; put it with \"ttlMillis\" or "
          + "\"deadline\"")
    }
  }

  /// A password that is kept must not have changed since it was read, so such a
  /// batch expects the catalog version of that read, and is made anew if the version has moved.
  private func proposeKeepingPasswords(in call: Call) async throws -> Applied {
    guard !keepers.isEmpty else { return try await call.source.propose(batch, for: call.client) }
    let end = ContinuousClock.now + APILimits.patience
    let turn = await call.roleWrites.takeTurn()
    defer { turn.open(()) }
    while true {
      let completed = completed(from: try await call.state())
      do throws(ClusterError) {
        return try await call.source.propose(completed, for: call.client)
      } catch {
        // A version that the client itself expects must fail for the client to see.
        guard case .preconditionFailed(.catalogVersion) = error,
          batch.expectedCatalogVersion == nil, .now < end
        else { throw error }
      }
      // Otherwise the member with the shortest way to the leader would win every time.
      try await Task.sleep(for: .microseconds(Int.random(in: 0...5_000)))
    }
  }

  private func completed(from state: ClusterSnapshot) -> CommandBatch {
    var completed = batch
    completed.expectedCatalogVersion = batch.expectedCatalogVersion ?? state.catalogVersion
    // The passwords as the earlier commands of the batch leave them.
    var passwords: [FoldedName: PasswordHash?] = [:]
    for (place, command) in batch.commands.enumerated() {
      if case .dropUnusedRole(let name) = command {
        passwords.updateValue(nil, forKey: FoldedName(name))
      }
      guard case .upsertRole(var role) = command else { continue }
      if keepers.contains(place) {
        role.passwordHash =
          passwords[FoldedName(role.name), default: state.role(named: role.name)?.passwordHash]
        completed.commands[place] = .upsertRole(role)
      }
      passwords.updateValue(role.passwordHash, forKey: FoldedName(role.name))
    }
    return completed
  }
}

/// Lets one member's writes that expect a catalog version go one at a time. Together they would
/// outdate each other, and each failed attempt is an entry of the log.
final class WriteQueue: Sendable {
  private let last = Mutex<Latch<Void>?>(nil)

  /// - Returns: The latch to open at the end of the turn.
  func takeTurn() async -> Latch<Void> {
    let turn = Latch<Void>()
    let previous = last.withLock { exchange(&$0, with: turn) }
    // Without a leader every turn is long, and the waits must not add up.
    _ = await FirstOf.wait(atMost: APILimits.patience / 2) { await previous?.wait() }
    return turn
  }
}
