import AionModel
import AionRPC
import Synchronization

/// The statuses of other members, for pages that must not wait for one that hangs.
final class MemberStatuses: Sendable {
  private struct State {
    var client: RemoteControlPlane?
    var asked: [Address: (time: ContinuousClock.Instant, answer: Task<Void, Never>)] = [:]
    /// The outcome of the last request that has ended; nil for no answer.
    var known: [Address: (time: ContinuousClock.Instant, status: ServiceStatus?)] = [:]
    /// The last ones that each has given.
    var facts: [Address: MemberFacts] = [:]
    /// The number of calls of `outdate`.
    var generation = 0
  }

  private let state = Mutex(State())
  private let backups: BackupRecord

  /// - Parameter backups: Gets the times of backups that the statuses have.
  init(_ backups: BackupRecord) { self.backups = backups }

  func attach(_ client: RemoteControlPlane) {
    state.withLock { $0.client = client.within(.seconds(1)) }
  }

  /// For a change of the leader: what members have said during the election no longer holds.
  func outdate() {
    state.withLock { state in
      state.generation += 1
      state.asked = [:]
      state.known = [:]
    }
  }

  /// Returns once the statuses are at most five seconds old. Only a member that has no such outcome
  /// is waited for until its request ends, so a member that hangs delays only the first page.
  func refresh(at addresses: [Address]) async {
    let answers = ask(addresses)
    let isRecent = state.withLock { state in
      addresses.allSatisfy { state.known[$0].map { .now - $0.time < .seconds(5) } == true }
    }
    _ = await FirstOf.wait(atMost: isRecent ? .milliseconds(100) : .seconds(1)) {
      for answer in answers { await answer.value }
    }
  }

  /// The last answers. It asks for new ones, and does not wait.
  func latest(at addresses: [Address]) -> [ServiceStatus] {
    _ = ask(addresses)
    return state.withLock { state in addresses.compactMap { state.known[$0]?.status } }
  }

  func facts(at address: Address) -> MemberFacts? { state.withLock { $0.facts[address] } }

  /// Asks each once a second at most.
  private func ask(_ addresses: [Address]) -> [Task<Void, Never>] {
    state.withLock { state in
      state.known = state.known.filter { addresses.contains($0.key) }
      state.facts = state.facts.filter { addresses.contains($0.key) }
      state.asked = state.asked.filter { .now - $0.value.time < .seconds(1) }
      for address in addresses where state.asked[address] == nil {
        let answer = Task { [client = state.client, generation = state.generation] in
          let status = try? await client?.statuses(at: [address]).first?.get()
          self.state.withLock {
            if $0.generation == generation { $0.known[address] = (.now, status) }
          }
          if let time = status?.lastBackup { self.backups.note(time, at: .now) }
          guard status != nil,
            let facts = try? await client?.askLeader(MemberFactsRequest(), at: address)
          else { return }
          self.state.withLock { $0.facts[address] = facts }
        }
        state.asked[address] = (.now, answer)
      }
      return addresses.compactMap { state.asked[$0]?.answer }
    }
  }
}
