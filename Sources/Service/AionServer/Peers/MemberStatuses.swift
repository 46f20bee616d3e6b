import AionModel
import AionRPC
import Synchronization

/// The statuses of other members, for pages that must not wait for one that hangs.
final class MemberStatuses: Sendable {
  private struct State {
    var client: RemoteControlPlane?
    var asked: [Address: (time: ContinuousClock.Instant, answer: Task<ServiceStatus?, Never>)] = [:]
    var known: [Address: (time: ContinuousClock.Instant, status: ServiceStatus)] = [:]
  }

  private let state = Mutex(State())

  func attach(_ client: RemoteControlPlane) {
    state.withLock { $0.client = client.within(.seconds(1)) }
  }

  /// Asks each once a second at most, and waits a tenth of a second. An answer counts for five.
  func recent(at addresses: [Address]) async -> [ServiceStatus] {
    let answers = state.withLock { state in
      state.asked = state.asked.filter { .now - $0.value.time < .seconds(1) }
      for address in addresses where state.asked[address] == nil {
        state.asked[address] = (
          .now,
          Task { [client = state.client] in
            let status = try? await client?.statuses(at: [address]).first?.get()
            self.state.withLock { $0.known[address] = status.map { (.now, $0) } }
            return status
          }
        )
      }
      return state.asked.values.map(\.answer)
    }
    _ = await FirstOf.wait(atMost: .milliseconds(100)) {
      for answer in answers { _ = await answer.value }
    }
    return state.withLock { state in
      state.known = state.known.filter { .now - $0.value.time < .seconds(5) }
      return addresses.compactMap { state.known[$0]?.status }
    }
  }
}
