package import AionRPC
package import NIOCore
package import NIOHTTP1

/// Prepares a new connection of a `WebServer`, and returns the function that judges the head of
/// each request. Both run on the server's thread.
package typealias WebService = @Sendable (any Channel) throws -> (HTTPRequestHead) -> Reception

/// What becomes of a request whose head has arrived.
package enum Reception {
  package typealias Work = @Sendable (_ body: [UInt8], Latch<Interruption>) async -> Reply

  /// The body is not kept, so a client without credentials takes no memory.
  case refused(Reply)
  /// The work begins on the server's thread, and must leave that thread for anything long.
  case accepted(Sender = Sender(), Work)

  /// What the budget for requests must know.
  package struct Sender {
    var credential = ""
    /// Such a request counts only until its body has arrived, and any other until its answer.
    var waitsForNews = false

    package init() {}
  }
}

/// Why a request must no longer wait for news.
package enum Interruption: Sendable {
  case clientLeft
  case serverStops
  case credentialWithdrawn
}

/// The limits of one request.
enum APILimits {
  /// Bytes of the request line and the headers.
  static let head = 16 << 10
  static let body = 8 << 20
  /// The longest body that is parsed on the server's thread.
  static let briefBody = 4 << 10
  /// Lists and objects inside one another.
  static let nesting = 16
  /// For an idle connection, for the head of a request, for its body, and for reading the answer.
  static let silence = Duration.seconds(30)
  /// The time in which a member must find the leader.
  static let patience = Duration.seconds(10)
  static let longestWait = 60
  static let longestPage = 1_000
  /// The keys that one request may get.
  static let keysPerRead = 10_000
  /// Bytes of the keys and values that it finds.
  static let entriesOfRead = 4 << 20
}
