import AionModel

/// The flags of a process that concern its group: whether it founds one or joins one when it starts
/// in an empty directory. A directory that is not empty keeps its member and its group. The flags
/// are then only a hint at the addresses of other members.
///
/// It is a value without sockets and files, so simulated worlds can run the same code as the
/// server.
package enum GroupFlags<Address: Hashable & Sendable>: Equatable, Sendable {
  /// No flag: the process founds a group of one, which others may join.
  case alone
  /// `--initial-cluster`: the process founds a group together with others.
  case founding([Founder])
  /// `--join`: the process asks at these addresses for admission.
  case joining([Address])

  /// A process that founds a group together with others.
  package struct Founder: Hashable, Sendable {
    package var name: String
    package var address: Address

    package init(name: String, address: Address) {
      self.name = name
      self.address = address
    }
  }

  /// The founders with their IDs, by ascending ID; empty if the flags name none. The IDs follow the
  /// order of the names, so they do not depend on the order in the flags, and all founders compute
  /// the same ones.
  package var founders: [AddressBook<Address>.Peer] {
    guard case .founding(let founders) = self else { return [] }
    let inOrder = founders.sorted { $0.name < $1.name }
    return zip((1 as UInt64)..., inOrder).map { number, founder in
      .init(ReplicaID(number), name: founder.name, address: founder.address)
    }
  }

  /// The addresses at which a process asks first when it searches for its group
  /// (`AddressBook.searched`).
  ///
  /// - Parameter hasBegun: Whether its directory had data when it started.
  /// - Returns: nil for a process that does not search, because it has just founded a group alone,
  ///   or a group has just admitted it.
  package func searched(by name: String, hasBegun: Bool) -> [Address]? {
    switch self {
    case .alone: hasBegun ? [] : nil
    case .founding(let founders): founders.filter { $0.name != name }.map(\.address)
    case .joining(let addresses): hasBegun ? addresses : nil
    }
  }

  /// Whether a process must refuse its directory: it founded a group alone there, no other member
  /// has ever joined (`Node.hasAlwaysBeenAlone`), and the flags name others. It would lead a group
  /// of its own, and report no problem.
  ///
  /// - Parameter address: The address of the process, if it is known.
  package func refusesDirectory(
    of name: String, at address: Address?, hasAlwaysBeenAlone: Bool
  ) -> Bool {
    guard hasAlwaysBeenAlone else { return false }
    return switch self {
    case .alone: false
    case .founding(let founders): founders.contains { $0.name != name }
    case .joining(let addresses): addresses.contains { $0 != address }
    }
  }
}
