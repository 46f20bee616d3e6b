package import AionModel
import AionRPC

/// The members that a process cannot connect to, because it knows no address of them.
package struct MissingAddresses: Equatable, Sendable {
  /// Members that have connected to this process without stating an address.
  private var callers: [PeerIdentity] = []
  /// Members that this process has not heard from.
  private var silent: [ReplicaID] = []
  /// Whether there are silent members, and this process reaches no other member either.
  private var isAlone = false

  package init() {}

  /// - Parameters:
  ///   - members: The members that the process must reach.
  ///   - reachesAny: Whether the process is connected to any other member.
  package init(of members: [ReplicaID], in book: PeerBook, reachesAny: Bool) {
    for member in members where book.addresses(of: member).isEmpty {
      if let caller = book[member] { callers.append(caller) } else { silent.append(member) }
    }
    isAlone = !silent.isEmpty && !reachesAny
  }

  /// Advice for a member that connects to this process without stating an address. It knows its
  /// group, and lacks only an address of its own.
  static let adviceForCaller =
    "start that member again with --advertise HOST:PORT, where the others reach it"

  /// Advice for a member that this process has not heard from.
  ///
  /// - Parameter reachesAny: Whether this process is connected to any other member. It then learns
  ///   the address as soon as the silent member finds one of them.
  static func adviceForSilent(reachesAny: Bool) -> String {
    reachesAny
      ? "start that member again with --join HOST:PORT of another member"
      : "start this process again with --join HOST:PORT, the address of any member that runs"
  }

  /// What an operator should do, for the log.
  package var warnings: [String] {
    var warnings = callers.map { caller in
      "the address of \(caller.name) (member \(caller.replica)) is not known; "
        + Self.adviceForCaller
    }
    let advice = Self.adviceForSilent(reachesAny: !isAlone)
    if isAlone {
      let names = silent.map { "member \($0)" }.joined(separator: ", ")
      let subject = silent.count == 1 ? "address of \(names) is" : "addresses of \(names) are"
      warnings.append("the \(subject) not known; \(advice)")
    } else {
      warnings += silent.map { "the address of member \($0) is not known; \(advice)" }
    }
    return warnings
  }
}
