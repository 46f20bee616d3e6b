import AionPostgres
import AionSQL
import NIOCore
import NIOEmbedded
import Testing

@Suite("A client waits for its server, and not for ever")
struct ClientHandlerTests {
  @Test("Each answer has the whole time limit")
  func time() throws {
    let line = try Line()
    try line.logIn()
    line.channel.embeddedEventLoop.advanceTime(by: .seconds(10))
    let first = line.ask("SHOW a")
    line.channel.embeddedEventLoop.advanceTime(by: .milliseconds(2_999))
    #expect(first.text == "waits")
    try line.answer(.textRow(["1"]), .commandComplete("SHOW"), .readyForQuery(.idle))
    #expect(first.text == "1")
    let second = line.ask("SHOW b")
    line.channel.embeddedEventLoop.advanceTime(by: .milliseconds(3_000))
    #expect(second.text == "no answer within 3 s")
    #expect("\(ClientFault.silent(.milliseconds(375)))" == "no answer within 375 ms")
    #expect(!line.channel.isActive)
  }

  @Test("A server that hangs up during the login, or sends an error, ends the waiting")
  func ends() throws {
    let short = try Line()
    let login = short.ask(nil)
    short.channel.pipeline.fireChannelInactive()
    #expect(login.text == "the server closed the connection")
    let line = try Line()
    try line.logIn()
    let refused = line.ask("SHOW a")
    try line.answer(.error(PostgresError("42501", "permission denied")))
    #expect(refused.text == "permission denied")
    #expect(!line.channel.isActive)
  }

  @Test("One statement at a time")
  func order() throws {
    let line = try Line()
    try line.logIn()
    let first = line.ask("SHOW a")
    #expect(line.ask("SHOW b").text == "another statement is being executed")
    try line.answer(.commandComplete("SHOW"), .readyForQuery(.idle))
    #expect(first.text == "")
  }
}

/// A client's handler on a channel whose time is advanced by hand. It stays on one thread.
private struct Line {
  let channel = EmbeddedChannel()

  init() throws {
    let terms = PrimarySession.Terms(
      user: "anna", database: "postgres", password: nil, nonce: "nonce")
    try channel.pipeline.syncOperations.addHandler(
      ClientHandler(terms, nil, timeLimit: .seconds(3)))
    try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 5_432)).wait()
  }

  /// Describes the outcome of a question so far.
  final class Outcome {
    var text = "waits"
  }

  func ask(_ statement: String?) -> Outcome {
    let outcome = Outcome()
    let answer = channel.eventLoop.makePromise(of: [PrimarySession.Row].self)
    answer.futureResult.assumeIsolated().whenComplete { result in
      switch result {
      case .success(let rows):
        outcome.text = rows.map { $0.map { $0 ?? "null" }.joined(separator: "|") }
          .joined(separator: "\n")
      case .failure(let fault): outcome.text = "\(fault)"
      }
    }
    channel.writeAndFlush(ClientHandler.Question(statement, answer: answer))
      .assumeIsolated().whenFailure { answer.fail($0) }
    return outcome
  }

  func answer(_ messages: BackendMessage...) throws {
    var writer = MessageWriter()
    for message in messages { writer.write(message) }
    try channel.writeInbound(ByteBuffer(bytes: writer.bytes))
  }

  func logIn() throws {
    let login = ask(nil)
    try answer(.authentication(.okay), .readyForQuery(.idle))
    #expect(login.text == "")
  }
}
