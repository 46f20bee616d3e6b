import ArgumentParser

/// The results of one service in one round.
struct ServiceFigures {
  /// Requests that were answered with success, those of a warm-up included.
  var answered: Int
  let perSecond: Double
  /// The median latency of a request, in milliseconds.
  let median: Double
  let percentile99: Double
  /// The part of the writes that a watcher has seen.
  var watched: Double?

  /// - Parameter latencies: The latency of each answered request, in microseconds, in any order.
  init(latencies: [UInt32], in seconds: Double) {
    answered = latencies.count
    perSecond = Double(answered) / seconds
    let sorted = latencies.sorted()
    func percentile(_ part: Double) -> Double {
      guard let last = sorted.indices.last else { return 0 }
      return Double(sorted[Int((Double(last) * part).rounded())]) / 1_000
    }
    median = percentile(0.5)
    percentile99 = percentile(0.99)
  }
}

/// The rounds of one service with one kind of request and one number of clients.
struct ServiceSamples: Encodable {
  let request: ServiceRequest
  let clients: ClientNumbers
  let service: String
  private(set) var perSecond: Sample
  private(set) var median: Sample
  private(set) var percentile99: Sample
  /// The processor time of the three processes per request. It includes making the connections, but
  /// not the clients.
  private(set) var processorTime: Sample
  /// The least part of the writes of a round that a watcher has seen.
  private(set) var watched: Double?

  init(_ request: ServiceRequest, by clients: ClientNumbers, service: String) {
    self.request = request
    self.clients = clients
    self.service = service
    perSecond = Sample(name: "requests/s")
    median = Sample(name: "p50, ms")
    percentile99 = Sample(name: "p99, ms")
    processorTime = Sample(name: "processor time of the service for each request, µs")
  }

  /// - Parameter processorTime: The time of all processes of the service, in seconds.
  mutating func add(_ figures: ServiceFigures, processorTime: Double) {
    perSecond.add(figures.perSecond)
    median.add(figures.median)
    watched = figures.watched.map { min($0, watched ?? 1) }
    percentile99.add(figures.percentile99)
    self.processorTime.add(processorTime * 1_000_000 / Double(max(1, figures.answered)))
  }
}

enum ServiceRequest: String, Encodable, CaseIterable, ExpressibleByArgument {
  /// A write that is durable on a majority before the answer.
  case write
  /// A linearizable read.
  case read
}

/// The number of clients, each of which waits for its answer, and of the connections that they
/// share.
struct ClientNumbers: Encodable, Equatable, CustomStringConvertible {
  let tasks: Int
  let connections: Int

  /// - Parameter perConnection: The number of clients that share a connection.
  init(_ tasks: Int, perConnection: Int) {
    connections = max(1, tasks / perConnection)
    // Each connection has the same number of clients.
    self.tasks = max(1, tasks / connections) * connections
  }

  var description: String { "\(tasks) over \(connections)" }
}

/// A group of three processes with its load generator.
protocol MeasuredService {
  var name: String { get }
  /// The process IDs of the group.
  var processes: [Int32] { get }

  /// - Throws: If an answer was no success, because there is no figure then.
  func run(
    _ request: ServiceRequest, by clients: ClientNumbers, for seconds: Int
  ) async throws -> ServiceFigures
}
