import AionFiles
import AionLog
package import AionModel
package import AionNode
package import AionRPC
import AionText

/// The addresses of the other members (`AddressBook`), with a file in the data directory.
package struct PeerBook: Equatable, Sendable {
  package typealias Source = AddressBook<Address>.Source

  static let fileName = "peers"
  package static let limit = AddressBook<Address>.limit

  private var book = AddressBook<Address>()
  /// The names of members that have connected without stating an address.
  private var callers: [ReplicaID: String] = [:]

  package init() {}

  /// The known members, by ascending ID.
  package var peers: [PeerIdentity] { book.peers.map { PeerIdentity($0) } }

  /// Members that have connected without stating an address, by ascending ID. No address of them is
  /// known from elsewhere either.
  package var callersWithoutAddress: [PeerIdentity] {
    callers.keys.sorted().filter { book[$0] == nil }.compactMap { self[$0] }
  }

  /// The address is empty if it is not known.
  subscript(replica: ReplicaID) -> PeerIdentity? {
    book[replica].map { PeerIdentity($0) }
      ?? callers[replica].map { PeerIdentity(replica: replica, name: $0, address: "") }
  }

  /// The possible addresses of a member, the most likely first.
  package func addresses(of replica: ReplicaID) -> [Address] { book.addresses(of: replica) }

  /// The addresses at which to search for the group.
  func searched(after named: [Address]) -> [Address] { book.searched(after: named) }

  /// The names and addresses that members have stated for themselves.
  var ownWords: [GroupRecord.Contact] {
    book.ownWords.map { peer in
      GroupRecord.Contact(peer.replica, name: peer.name, address: PeerIdentity(peer).address)
    }
  }

  /// The names and addresses of members, for redirecting clients.
  var names: [ReplicaID: PeerName] {
    var names: [ReplicaID: PeerName] = [:]
    for peer in peers {
      guard let node = try? NodeID(peer.name) else { continue }
      names[peer.replica] = PeerName(
        node: node, address: peer.address.isEmpty ? nil : peer.address)
    }
    return names
  }
}

extension PeerIdentity {
  fileprivate init(_ peer: AddressBook<Address>.Peer) {
    self.init(
      replica: peer.replica, name: peer.name, address: peer.address.map { "\($0)" } ?? "")
  }
}

// MARK: - Taking note

extension PeerBook {
  /// Records the address that the flags of this process give for a member's name.
  package mutating func note(_ address: Address, of name: String) { book.note(address, of: name) }

  /// - Returns: Whether this is news.
  package mutating func note(_ peer: PeerIdentity, from source: Source) -> Bool {
    let peer = GroupRecord.Contact(peer.replica, name: peer.name, address: peer.address).shortened
    let address = Address(peer.address).flatMap { $0.isUnspecified ? nil : $0 }
    if address == nil, source == .itself, callers.count < Self.limit {
      callers[peer.replica] = peer.name
    }
    return book.note(.init(peer.replica, name: peer.name, address: address), from: source)
  }

  /// Removes members that are not needed any more, if the book is full.
  package mutating func makeRoom(keeping isNeeded: (ReplicaID) -> Bool) {
    book.makeRoom(keeping: isNeeded)
  }
}

// MARK: - Connections

extension PeerBook {
  /// Whether this process needs a connection to a member.
  func needs(_ replica: ReplicaID, in group: GroupView) -> Bool { book.needs(replica, in: group) }

  /// The members to connect to, with their addresses, by ascending ID.
  func links(in group: GroupView) -> [(replica: ReplicaID, addresses: [Address])] {
    book.links(in: group)
  }

  /// Records that messages of a process are refused, so that a connection is made to tell it.
  ///
  /// - Returns: Whether this is news.
  mutating func refuse(_ replica: ReplicaID) -> Bool { book.refuse(replica) }

  /// Removes that record, once the process has had time to receive the refusal.
  mutating func forgetRefusal(of replica: ReplicaID) { book.forgetRefusal(of: replica) }
}

// MARK: - The file

extension PeerBook {
  var text: String {
    peers.filter { !$0.address.isEmpty }.map { "\($0.replica) \($0.address) \($0.name)\n" }.joined()
  }

  /// Reads the book of a data directory; empty if there is none. Invalid lines are skipped: members
  /// that connect state their addresses again.
  package init(in directory: String) {
    let path = "\(directory)/\(Self.fileName)"
    let lines = try? TextFile.lines(of: path, atMost: TextFile.listLimit)
    for line in lines ?? [] {
      let fields = line.words(atMost: 3)
      guard fields.count == 3, let number = UInt64(fields[0]), number > 0 else { continue }
      let peer = PeerIdentity(replica: ReplicaID(number), name: fields[2], address: fields[1])
      _ = note(peer, from: .file)
    }
  }

  /// Replaces the file atomically. A failure is ignored: after a restart, members state their
  /// addresses again.
  package func save(in directory: String) {
    let file = AtomicFile("\(directory)/\(Self.fileName)", durability: .unneeded)
    _ = try? file.replace(by: Array(text.utf8))
  }
}
