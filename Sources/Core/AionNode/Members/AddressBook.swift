package import AionModel
package import AionRaft

/// The addresses at which other members may be, from several sources, and the choice of the members
/// to connect to. Every address is only a hint: the member that answers there says which one it is.
///
/// It is a value without sockets and files, so the simulator runs the same code as the server.
package struct AddressBook<Address: Hashable & Sendable>: Equatable, Sendable {
  /// The number of members that are remembered. Once the book is full, a member is added only if it
  /// names its own address. It then replaces the member with the lowest ID.
  package static var limit: Int { 64 }
  /// The number of second-hand addresses that are kept of one member. The largest group has so many
  /// other members, and each may name another address.
  package static var secondHandLimit: Int { 6 }

  /// Who named an address. Addresses from the first of these sources are tried first.
  package enum Source: Int, CaseIterable, Sendable {
    /// A flag of this process.
    case flags
    /// The member itself.
    case itself
    /// The replicated log.
    case log
    /// Another member, whose information may be out of date.
    case others
    /// An earlier run of this process, by the file `peers` in the data directory.
    case file
  }

  /// A member, as one process describes it to another.
  package struct Peer: Hashable, Sendable {
    package var replica: ReplicaID
    package var name: String
    package var address: Address?

    package init(_ replica: ReplicaID, name: String, address: Address?) {
      self.replica = replica
      self.name = name
      self.address = address
    }
  }

  private struct Entry: Equatable {
    var replica: ReplicaID
    var name: String
    /// A list for each source, by the source's raw value; the newest address first.
    var addresses = [[Address]](repeating: [], count: Source.allCases.count)

    subscript(source: Source) -> Address? { addresses[source.rawValue].first }

    mutating func note(_ address: Address, from source: Source) {
      let known = addresses[source.rawValue]
      guard source == .others else { return addresses[source.rawValue] = [address] }
      // If members name different addresses, this process cannot know which one is out of date.
      guard !known.contains(address) else { return }
      addresses[source.rawValue] = [address] + known.prefix(AddressBook.secondHandLimit - 1)
    }

    /// The member, as this process describes it to others.
    var peer: Peer {
      let address = self[.itself] ?? self[.log] ?? addresses.joined().first
      return Peer(replica, name: name, address: address)
    }
  }

  /// By ascending ID.
  private var entries: [Entry] = []
  /// The addresses in the flags, by the names of processes.
  private var flags: [String: Address] = [:]
  /// Members that this process has refused and must still notify.
  private var refused: Set<ReplicaID> = []

  package init() {}

  /// All known members, by ascending ID.
  package var peers: [Peer] { entries.map(\.peer) }

  package subscript(replica: ReplicaID) -> Peer? {
    entries.first { $0.replica == replica }?.peer
  }

  /// The addresses at which a member may be, the most likely one first.
  package func addresses(of replica: ReplicaID) -> [Address] {
    guard let entry = entries.first(where: { $0.replica == replica }) else { return [] }
    var found: [Address] = []
    let flag = flags[entry.name].map { [$0] } ?? []
    for address in flag + entry.addresses.joined() {
      if !found.contains(address) { found.append(address) }
    }
    return found
  }

  /// The addresses at which a member without a leader asks for its group: those in the flags first,
  /// then one of each known member. Another member may have taken the place of one that has moved.
  package func searched(after named: [Address]) -> [Address] {
    (named + peers.compactMap(\.address)).reduce(into: []) { addresses, address in
      if !addresses.contains(address) { addresses.append(address) }
    }
  }

  /// The members that have named their own address, with that address.
  package var ownWords: [Peer] {
    entries.compactMap { entry in
      entry[.itself].map { Peer(entry.replica, name: entry.name, address: $0) }
    }
  }

  /// Whether a member has named its own address since this process started.
  private func hasNamedAddress(_ replica: ReplicaID) -> Bool {
    entries.first { $0.replica == replica }?[.itself] != nil
  }
}

// MARK: - Recording

extension AddressBook {
  /// Records the address that a flag names for the process of a name.
  package mutating func note(_ address: Address, of name: String) { flags[name] = address }

  /// Records a member's name and address from a source.
  ///
  /// - Returns: Whether the book has changed.
  package mutating func note(_ peer: Peer, from source: Source) -> Bool {
    if let place = entries.firstIndex(where: { $0.replica == peer.replica }) {
      let before = entries[place]
      if let address = peer.address { entries[place].note(address, from: source) }
      if !peer.name.isEmpty, source == .itself || before.name.isEmpty {
        entries[place].name = peer.name
      }
      return entries[place] != before
    }
    guard let address = peer.address else { return false }
    if entries.count >= Self.limit {
      guard source == .itself else { return false }
      entries.removeFirst()
    }
    var entry = Entry(replica: peer.replica, name: peer.name)
    entry.note(address, from: source)
    let place = entries.firstIndex { $0.replica > peer.replica } ?? entries.endIndex
    entries.insert(entry, at: place)
    return true
  }

  /// Once the book is full, removes the members that are no longer needed.
  package mutating func makeRoom(keeping isNeeded: (ReplicaID) -> Bool) {
    if entries.count >= Self.limit { entries.removeAll { !isNeeded($0.replica) } }
  }
}

// MARK: - Connections

/// A member's view of its group.
package struct GroupView: Equatable, Sendable {
  package var own: ReplicaID
  package var membership: Membership
  package var leader: ReplicaID?

  package init(_ own: ReplicaID, _ membership: Membership, leader: ReplicaID?) {
    self.own = own
    self.membership = membership
    self.leader = leader
  }
}

extension AddressBook {
  /// Whether this member connects to another one: to every member of its group and, while it is no
  /// member itself, to every known one. While this member lags, the group may already have other
  /// members. So it also connects to its leader or, without a leader, to the members that have
  /// called it.
  package func needs(_ replica: ReplicaID, in group: GroupView) -> Bool {
    guard replica != group.own else { return false }
    return group.membership.contains(replica) || !group.membership.contains(group.own)
      || group.leader.map { $0 == replica } ?? hasNamedAddress(replica)
  }

  /// The members to connect to, with their addresses, by ascending ID: those that are needed, and
  /// those that must be notified of a refusal.
  package func links(in group: GroupView) -> [(replica: ReplicaID, addresses: [Address])] {
    entries.map(\.replica)
      .filter { $0 != group.own && (needs($0, in: group) || refused.contains($0)) }
      .map { ($0, addresses(of: $0)) }
  }

  /// Records that a process was refused, because it is no member. It must be notified, or it would
  /// wait for an answer for ever.
  ///
  /// - Returns: Whether it was not refused before.
  package mutating func refuse(_ replica: ReplicaID) -> Bool { refused.insert(replica).inserted }

  /// Stops notifying a refused process, which has had the time to receive the refusal.
  package mutating func forgetRefusal(of replica: ReplicaID) { refused.remove(replica) }
}
