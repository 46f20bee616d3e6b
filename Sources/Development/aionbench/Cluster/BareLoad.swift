import AionRPC

/// Simulates clients on one thread. Each client waits for its answer before it sends the next
/// request.
struct BareLoad {
  /// Makes a request; called for each one that is prepared.
  let operation: @Sendable () -> AionRPC.Operation
  let port: Int
  let security: TransportSecurity
  let clients: ClientNumbers
  let seconds: Double
  /// Whether each client is a task (`BareTasks`).
  let hasTasks: Bool

  private var share: Int { clients.tasks / clients.connections }

  /// - Returns: The latency of each answered request, in microseconds.
  /// - Throws: `BenchmarkFailure` if an answer was no success.
  func run() throws -> [UInt32] {
    let room = UnsafeMutableRawBufferPointer.allocate(byteCount: 16 << 10, alignment: 16)
    defer { room.deallocate() }
    var connections: [BareConnection] = []
    defer { for connection in connections { connection.close() } }
    var readiness = Readiness()
    for place in 0..<clients.connections {
      // Twice as many requests as can be in flight, so that no write repeats the record's current
      // value.
      let requests = (0..<2 * share).map { _ in
        Request(operation().encoded(), timeout: .seconds(60)).encoded()
      }
      let connection = try BareConnection(
        to: port, tls: BareTLS(security), requests: requests, room: room)
      connections.append(connection)
      try readiness.watch(connection.descriptor, as: place)
    }
    return hasTasks
      ? try runTasks(over: connections, &readiness) : try run(over: connections, &readiness)
  }

  private func run(
    over connections: [BareConnection], _ readiness: inout Readiness
  ) throws -> [UInt32] {
    let end = ContinuousClock.now + .seconds(seconds)
    for connection in connections {
      for _ in 0..<share { connection.ask(at: .now) }
      try connection.flush()
    }
    var latencies: [UInt32] = []
    while ContinuousClock.now < end {
      for place in readiness.wait() {
        let connection = connections[place]
        try connection.read { latency, now in
          latencies.append(latency)
          connection.ask(at: now)
        }
        try connection.flush()
      }
    }
    return latencies
  }

  private func runTasks(
    over connections: [BareConnection], _ readiness: inout Readiness
  ) throws -> [UInt32] {
    let end = ContinuousClock.now + .seconds(seconds)
    let tasks = try BareTasks()
    try readiness.watch(tasks.wakeUp, as: connections.count)
    var waiting = [[BareTasks.Call]](repeating: [], count: connections.count)
    defer { tasks.end(waiting.joined()) }
    for number in 0..<clients.tasks { tasks.start(on: number % connections.count) }
    var latencies: [UInt32] = []
    while ContinuousClock.now < end {
      let calls = tasks.takeCalls()
      for call in calls {
        connections[call.connection].ask(at: call.begun)
        waiting[call.connection].append(call)
      }
      for call in calls { try connections[call.connection].flush() }
      for place in tasks.sleep(in: &readiness) where place < connections.count {
        try connections[place].read { latency, now in
          latencies.append(latency)
          waiting[place].removeLast().task.resume(returning: now)
        }
      }
    }
    return latencies
  }
}
