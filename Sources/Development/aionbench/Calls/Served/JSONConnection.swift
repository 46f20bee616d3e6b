import ClusterRig
import Foundation

/// A connection of HTTP whose answers are JSON. Its calls block.
struct JSONConnection {
  /// An answer whose fields nobody reads.
  struct Done: Decodable {}

  private let connection: HTTPConnection
  private let title: String

  init(to server: CallServer) throws {
    guard let connection = HTTPConnection(port: server.webPort, seconds: CallServer.timeoutSeconds)
    else { throw BenchmarkFailure("\(server.title) takes no connection") }
    self.connection = connection
    title = server.title
  }

  /// - Parameter statuses: Those that are no failure.
  func ask<Answer: Decodable>(
    _ method: String, _ target: String, _ body: String? = nil, for _: Answer.Type,
    accepting statuses: [Int] = [200]
  ) throws -> Answer {
    let answer = connection.ask(HTTPConnection.request(method, target, body: body))
    guard let answer, statuses.contains(answer.status) else {
      throw BenchmarkFailure("\(title) fails \(method) \(target): \(answer?.text ?? "no answer")")
    }
    return try CallRecord.decoder.decode(Answer.self, from: Data(answer.text.utf8))
  }

  func send(_ method: String, _ target: String, _ body: String? = nil) throws {
    _ = try ask(method, target, body, for: Done.self)
  }
}
