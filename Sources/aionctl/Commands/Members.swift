import AionModel
import AionOutput
import AionRPC
import ArgumentParser

struct Members: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "members",
    abstract: "Show and change the members of the group.",
    subcommands: [List.self, Add.self, Promote.self, Remove.self, Transfer.self],
    defaultSubcommand: List.self)

  static func sheet(of status: ServiceStatus) -> Sheet {
    var sheet = Sheet("replica", "name", "address", "votes", "leads", "matched")
    for member in status.members {
      sheet.add(
        .number(member.peer.replica.rawValue), .text(member.peer.name),
        .text(member.peer.address), .flag(member.votes),
        .flag(member.peer.replica == status.leader),
        member.matched.map { .number($0.rawValue) } ?? .none)
    }
    return sheet
  }

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list",
      abstract: "List the members.")

    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.show { Members.sheet(of: try await $0.leadersStatus()) }
    }
  }

  struct Add: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "add",
      abstract: "Add a member, as a learner.",
      discussion: "The group must never have had a member with this id.")

    @Argument(help: "The new member's id.") var member: UInt64
    @Argument(help: "Its name.") var name: String
    @Argument(help: "The address for the other members, host:port.") var address: Address
    @OptionGroup var connection: Connection

    func run() async throws {
      let peer = PeerIdentity(replica: ReplicaID(member), name: name, address: "\(address)")
      try await connection.manage { Members.sheet(of: try await $0.manage(.add(peer))) }
    }
  }

  struct Promote: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "promote",
      abstract: "Make a learner a voter.")

    @Argument(help: "The member's id.") var member: UInt64
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.manage {
        Members.sheet(of: try await $0.manage(.promote(ReplicaID(member))))
      }
    }
  }

  struct Remove: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "remove",
      abstract: "Remove a member from the group.")

    @Argument(help: "The member's id.") var member: UInt64
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.manage {
        Members.sheet(of: try await $0.manage(.remove(ReplicaID(member))))
      }
    }
  }

  struct Transfer: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "transfer",
      abstract: "Transfer the leadership to another voter.",
      discussion: "Without an id, to the voter with the longest log.")

    @Argument(help: "The voter's id.") var member: UInt64?
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.manage { plane in
        let target = member.map { ReplicaID($0) }
        let status = try await plane.manage(.transferLeadership(to: target))
        let next = await plane.nextLeadersStatus(after: status.replica.replica)
        return Members.sheet(of: next ?? status)
      }
    }
  }
}

extension RemoteControlPlane {
  /// The status of the leader after a transfer. A former leader of release 0.1.0 answers when it
  /// has stepped down, which may be before the next one is elected.
  ///
  /// - Returns: That of another member if the leader is known but not reached; nil, and says so, if
  ///   no leader is known before the time for a call is over.
  fileprivate func nextLeadersStatus(after former: ReplicaID) async -> ServiceStatus? {
    let end = ContinuousClock.now + attemptTimeout * ConnectionSettings.attempts
    repeat {
      if let status = try? await leadersStatus(),
        status.role == .leader || status.leader.map({ $0 != former }) ?? false
      {
        return status
      }
      try? await Task.sleep(for: .milliseconds(50))
    } while ContinuousClock.now < end
    StandardError.print("aionctl: the former leader has stepped down; no new one is known yet")
    return nil
  }
}
