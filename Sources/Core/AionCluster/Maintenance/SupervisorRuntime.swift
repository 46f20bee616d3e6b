package import AionModel
package import AionPlacement
import AionPlane
import Synchronization

/// Runs the `Supervisor` of one leadership: gives it the time and the catalog, and carries out its
/// output. It decides nothing.
package final class SupervisorRuntime<Plane: SupervisedPlane>: Sendable {
  private typealias Reply = Result<Supervisor.Answer, ClusterError>

  private struct State {
    /// Nil once the leadership is over.
    var supervisor: Supervisor?
    var clients: [Supervisor.RequestID: AsyncStream<Reply>.Continuation] = [:]
    /// The requests that wait for the confirmation, each with when it was last noted.
    var unconfirmed:
      [Supervisor.RequestID: (request: Supervisor.Request, noted: Supervisor.Instant)] = [:]
    var lastRequest: Supervisor.RequestID = 0
    /// The time of the next tick; nil while a tick is about to run.
    var alarm: (time: ContinuousClock.Instant, task: Task<Void, Never>)?
    var loops: [Task<Void, Never>] = []
  }

  package let plane: Plane
  private let state: Mutex<State>
  private let ticks = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
  private let passes = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

  /// The caller also calls `runPasses`, or else `start`.
  package init(_ supervisor: Supervisor, of plane: Plane) {
    self.plane = plane
    state = Mutex(State(supervisor: supervisor))
    ticks.continuation.yield()
    state.withLock { state in
      state.loops = [
        Task.detached {
          for await _ in self.ticks.stream {
            await ContinuousClock().rest(after: { self.tick() })
          }
        },
        Task.detached { await self.followCatalog() },
      ]
    }
  }

  /// Calls `body` whenever the supervisor asks for maintenance passes, until the leadership ends.
  ///
  /// - Parameter body: Must call `runRound`.
  package func runPasses(_ body: () async -> Void) async {
    for await _ in passes.stream where !hasEnded && !Task.isCancelled {
      await body()
      await Task.yield()
    }
  }

  /// As `runPasses`, in a task that is cancelled when the leadership is over.
  package func start(passes body: @escaping @Sendable () async -> Void) {
    state.withLock { $0.loops.append(Task.detached { await self.runPasses(body) }) }
  }

  package var hasEnded: Bool { state.withLock { $0.supervisor == nil } }

  /// Reads the watch as of its last look, under the lock that every heartbeat needs.
  package func read<Value: Sendable>(_ body: (ClusterWatch) -> Value?) -> Value? {
    state.withLock { $0.supervisor.flatMap { body($0.watch) } }
  }

  /// A copy of the watch, and the catalog that it has just looked at.
  package func look() -> (ClusterWatch, ClusterSnapshot)? {
    var seen: (ClusterWatch, ClusterSnapshot)?
    step(.look) { seen = ($0.watch, $1) }
    return seen
  }

  package func ask(_ request: Supervisor.Request) async throws(ClusterError) -> Supervisor.Answer {
    let arrival = Supervisor.Arrival(at: .now, in: plane.snapshot())
    let id = state.withLock { state in
      state.lastRequest.rawValue += 1
      state.unconfirmed[state.lastRequest] = (request, arrival.time)
      return state.lastRequest
    }
    do throws(ClusterError) { try await plane.confirm() } catch {
      state.withLock { $0.unconfirmed[id] = nil }
      throw error
    }
    let (replies, client) = AsyncStream<Reply>.makeStream()
    state.withLock { state in
      state.unconfirmed[id] = nil
      state.clients[id] = client
    }
    step(.request(id, request, arrival))
    for await reply in replies { return try reply.get() }
    state.withLock { $0.clients[id] = nil }
    step(.cancel(id))
    throw .cancelled
  }

  /// A confirmation that takes longer is slow. It is well below the shortest usual time to live.
  private static var slowConfirmation: Duration { .milliseconds(200) }

  private func tick() {
    let now = ContinuousClock.now
    let waiting = state.withLock { state in
      let slow = state.unconfirmed.filter { now - $0.value.noted >= Self.slowConfirmation }
      for id in slow.keys { state.unconfirmed[id]?.noted = now }
      return slow.values.map(\.request)
    }
    for request in waiting { step(.unconfirmed(request)) }
    step(.tick)
  }

  /// - Parameter inspect: Called under the lock, after the step.
  package func step(
    _ input: Supervisor.Input, inspect: ((Supervisor, ClusterSnapshot) -> Void)? = nil
  ) {
    guard !plane.isOver else { return end() }
    let output = state.withLock { state -> Supervisor.Output? in
      // Taken under the lock, the catalog and the time never go back.
      let catalog = plane.snapshot()
      guard
        let output = state.supervisor?.step(input, in: catalog, at: .now, wallTime: plane.wallTime)
      else { return nil }
      if let inspect, let supervisor = state.supervisor { inspect(supervisor, catalog) }
      if case .tick = input {
        setAlarm(to: output.wake, in: &state)
      } else if let alarm = state.alarm, output.wake < alarm.time {
        setAlarm(to: output.wake, in: &state)
      }
      return output
    }
    guard let output else { return end() }
    carryOut(output)
  }

  /// Sends the waiting clients to the next leader.
  package func end() {
    let last = state.withLock { state in
      let ended = State(lastRequest: state.lastRequest)
      return exchange(&state, with: ended)
    }
    passes.continuation.finish()
    for loop in last.loops { loop.cancel() }
    last.alarm?.task.cancel()
    for client in last.clients.values {
      client.yield(.failure(.notLeader(leader: nil, address: nil)))
    }
  }

  private func setAlarm(to time: ContinuousClock.Instant, in state: inout State) {
    state.alarm.take()?.task.cancel()
    guard time > .now else {
      ticks.continuation.yield()
      return
    }
    let task = Task.detached { [ticks] in
      // In steps, because Swift keeps a cancelled sleep until its deadline.
      while .now < time {
        guard (try? await Task.sleep(until: min(time, .now + .seconds(1)))) != nil else { return }
      }
      ticks.continuation.yield()
    }
    state.alarm = (time, task)
  }

  private func carryOut(_ output: Supervisor.Output) {
    for (id, batch) in output.proposals {
      Task.detached { [self] in
        // A later leadership may have extended the lease that an expiry declares over.
        guard !plane.isOver else { return end() }
        do throws(ClusterError) {
          step(.outcome(id, .success(try await plane.propose(batch))))
        } catch {
          step(.outcome(id, .failure(error)))
        }
      }
    }
    for event in output.events { plane.record(event) }
    for (id, reply) in output.answers {
      state.withLock { $0.clients.removeValue(forKey: id) }?.yield(reply)
    }
    for job in output.jobs {
      Task.detached(executorPreference: plane.jobExecutor) { self.step(job.run()) }
    }
    if output.wantsPasses { passes.continuation.yield() }
  }

  /// Hosts wait for changes. Without hosts, the state that comes with each tick is enough, and a
  /// write wakes no task.
  private func followCatalog() async {
    while !Task.isCancelled {
      let catalog = plane.snapshot().withoutKeys
      if !catalog.hostRecords.isEmpty {
        step(.newState)
        if (try? await plane.waitForEntry(at: catalog.applied.next)) != nil { continue }
      }
      try? await Task.sleep(for: .milliseconds(100))
    }
  }
}
