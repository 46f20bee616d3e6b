import AionRPC

/// The number of connections that a process can have open, given its limit of file descriptors.
///
/// Each connection takes one descriptor. Some are reserved for the log, the snapshots, and Swift's
/// runtime, which ends a process that has none left.
package struct DescriptorBudget: Equatable, Sendable {
  /// Connections of members and clients.
  package let connections: Int
  /// Connections to the pages.
  package let pageConnections: Int

  /// The descriptors for the log, snapshots, connections to other members, files that are read now
  /// and then, and clients that are told that there is no room.
  package static let base = 64 + ConnectionLimits.standingRoom
  /// The descriptors of an event loop: for waiting, waking up and timers.
  package static let perLoop = 3
  /// The minimum number of connections with which a process can serve.
  package static let fewest = 16

  /// - Parameters:
  ///   - limit: The number of descriptors that the process may have.
  ///   - loops: The number of its event loops.
  /// - Returns: nil if the limit is too low to serve at all.
  package init?(limit: Int, connections wanted: Int, pageConnections wantedPages: Int, loops: Int) {
    let room = limit - Self.reserve(loops: loops)
    guard room >= Self.fewest else { return nil }
    // Pages have few clients. They keep up to a quarter of the room even if clients of the service
    // want all of it.
    pageConnections = wanted + wantedPages <= room ? wantedPages : min(wantedPages, room / 4)
    connections = min(wanted, room - pageConnections)
  }

  /// The number of descriptors that are not available for connections.
  package static func reserve(loops: Int) -> Int { base + loops * perLoop }
}
