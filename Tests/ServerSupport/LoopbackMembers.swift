import AionCluster
import AionLog
package import AionModel
package import AionRPC
import AionRaft
package import AionServer
import ClusterRig
import Foundation
package import Logging
import Synchronization
import Testing

/// Members of one group inside this process, at loopback, each with a directory of its own.
package struct LoopbackMembers {
  package let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path
  package let names: [NodeID] = ["a", "b", "c"]

  package init() throws {
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
  }

  package func start(
    _ name: NodeID, at address: Address, _ beginning: ServerBeginning = .alone,
    logger: Logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() },
    _ change: (inout ServerConfiguration) throws -> Void = { _ in }
  ) async throws -> MemberServer {
    var configuration = ServerConfiguration(
      directory: "\(folder)/\(name)", name: name, listen: address, beginning: beginning)
    configuration.tick = .milliseconds(20)
    configuration.joinTimeout = .hour
    try change(&configuration)
    return try await MemberServer.start(onceFree: configuration, logger: logger)
  }

  /// Starts all as founders of a group.
  package func found(
    _ change: (inout ServerConfiguration) throws -> Void = { _ in }
  ) async throws -> [MemberServer] {
    let founders = zip(names, try addresses()).map { FoundingMember(name: $0, address: $1) }
    var servers: [MemberServer] = []
    for founder in founders {
      servers.append(
        try await start(founder.name, at: founder.address, .founding(founders), change))
    }
    return servers
  }

  /// Starts a process that joins a group, and waits until it votes.
  package func join(
    _ name: NodeID, at address: Address, _ group: [MemberServer]
  ) async throws -> MemberServer {
    let joined = try await start(name, at: address, .joining(group.map(\.address)))
    let id = joined.member.identity.replica
    try await keepLooking(for: "\(name) to vote") {
      joined.member.status().membership.voters.contains(id)
    }
    return joined
  }

  package func addresses() throws -> [Address] {
    try FreePorts.take(3).map { Address(host: "127.0.0.1", port: $0) }
  }

  package func close(_ servers: [MemberServer]) async {
    for server in servers { await server.close() }
  }

  package func remove() { try? FileManager.default.removeItem(atPath: folder) }
}

extension MemberServer {
  /// Starts a member at an address that this process may just have used. A program that another
  /// test starts holds all sockets of this process until its `exec`, also those that are closed
  /// meanwhile.
  package static func start(
    onceFree configuration: ServerConfiguration, logger: Logger
  ) async throws -> MemberServer {
    try await keepLooking(for: "\(configuration.listen) to be free") { () -> MemberServer? in
      do {
        return try await start(configuration, logger: logger)
      } catch ServerFault.listen(.bind(_, "address already in use")) {
        return nil
      }
    }
  }

  /// Removes this member from its group, and closes it.
  package func leave(group: RemoteControlPlane) async throws {
    let replica = member.identity.replica
    try await keepLooking(for: "the removal of replica \(replica)") {
      do throws(ClusterError) {
        try await group.manage(.remove(replica))
        return true
      } catch {
        // Another change is in progress, or the leader was removed and hands over.
        let status = try await group.status()
        return !status.members.contains { $0.peer.replica == replica }
      }
    }
    await close()
  }
}

extension [MemberServer] {
  /// A client that knows the addresses of all.
  package var client: RemoteControlPlane {
    var configuration = RemoteConfiguration(
      addresses: map(\.address), name: "operator", seed: 1)
    configuration.timeout = .hour
    return RemoteControlPlane(configuration)
  }

  /// Waits until one of them leads, and the others follow it.
  package func leader() async throws -> MemberServer {
    try await keepLooking(for: "a leader that all \(count) members follow") {
      // A majority confirms the read. A member that knows no leader refuses it.
      for server in self { _ = try? await server.member.confirmRead() }
      guard let leader = first(where: { $0.member.status().role == .leader }),
        allSatisfy({ $0.member.status().leader == leader.member.identity.replica })
      else { return nil }
      return leader
    }
  }
}

/// Counts the lines of a log that contain a text.
package final class CountedLines: Sendable {
  private let text: String
  private let level: Logger.Level
  private let found = Atomic<Int>(0)

  package init(with text: String, from level: Logger.Level = .warning) {
    self.text = text
    self.level = level
  }

  package var count: Int { found.load(ordering: .relaxed) }

  package var logger: Logger {
    Logger(label: "test") { label in
      LineLogHandler(label: label, logLevel: level, format: .text) { [self] line in
        if line.contains(text) { found.add(1, ordering: .relaxed) }
      }
    }
  }
}
