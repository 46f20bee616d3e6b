package import AionSQL

/// Limits of the connections of PostgreSQL clients.
package struct PostgresLimits: Sendable {
  /// Concurrent sessions; a further login is refused.
  package var connections = 100
  /// Connections beyond those, for cancel requests and for logins that are refused.
  package var standingRoom = 16
  /// Time limit of a login.
  package var loginTime = Duration.seconds(10)
  /// How long a client may do nothing within a transaction.
  package var idleTransaction = Duration.seconds(600)
  package var messages = FrontendDecoder.Limits()
  /// Bytes buffered from a client while a statement runs; then its connection is no longer read.
  package var ahead = 1 << 20

  /// Queries that compute at a time; further ones wait.
  package var readers = 4
  package var queries = QueryCursor.Limits()
  /// How long the index of nodes is kept without a query that uses it.
  package var indexMemory = Duration.seconds(60)

  /// Clients whose place in the stream of changes is remembered.
  package var slots = 64
  /// How long a slot without a client keeps versions of the state, from which it could go on.
  package var slotMemory = Duration.seconds(3_600)
  /// How long a client that is to follow changes waits for the group to have a leader.
  package var election = Duration.seconds(5)
  /// How long a client may say nothing while it follows changes.
  package var silence = Duration.seconds(60)

  package init() {}
}
