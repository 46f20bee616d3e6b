// The file `group`, one header of variable length (see HeaderFrame for the first 16 bytes).
//
//   offset  size
//       16     4  format version
//       20     4  bytes of the description
//       24     8  incarnation of this directory
//       32        description: aion.v1.Group (Docs/schema/aion/v1/log.proto)

package import AionModel

/// What a member records about its group apart from the log: the founders, the current instance of
/// each member, and whether this member has lost data that the group counts on.
///
/// This is the first file in a new directory. Each change replaces it atomically.
package struct GroupRecord: Hashable, Sendable {
  /// The incarnation of this directory.
  package private(set) var incarnation: Incarnation
  /// The number of recoveries that this directory has begun.
  package private(set) var generation: Generation = 0
  /// The founding members of the group, in ascending order. Empty in the directory of a member that
  /// joined later.
  package let founders: [ReplicaID]
  /// Whether all founders have this directory's incarnation on their disks. Before that, this
  /// member neither votes nor acknowledges. Always true for a member that founded a group alone or
  /// joined one.
  package var isIntroduced: Bool
  /// The known instances of members and former members, by ascending ID.
  package private(set) var lives: [Life] = []
  /// The data loss that this member is recovering from; nil unless it is recovering.
  package private(set) var recovery: Recovery?
  /// The names and addresses of the members, as the log states them, by ascending ID.
  package private(set) var contacts: [Contact] = []
  /// The highest ID that the log has given to a member.
  package private(set) var lastMember: ReplicaID = 0
  /// The place of this directory. Nil before it was first recorded, and where the system has no
  /// such mark.
  package private(set) var place: DirectoryMark?

  /// One instance of a member: the member's ID, and the incarnation and generation of its
  /// directory.
  @frozen
  package struct Life: Hashable, Sendable {
    package var replica: ReplicaID
    package var incarnation: Incarnation
    package var generation: Generation

    package init(_ replica: ReplicaID, _ incarnation: Incarnation, _ generation: Generation = 0) {
      self.replica = replica
      self.incarnation = incarnation
      self.generation = generation
    }
  }

  /// The name and address of a member.
  @frozen
  package struct Contact: Hashable, Sendable {
    package var replica: ReplicaID
    package var name: String
    /// host:port
    package var address: String

    package init(_ replica: ReplicaID, name: String, address: String) {
      self.replica = replica
      self.name = name
      self.address = address
    }
  }

  package init(incarnation: Incarnation, founders: [ReplicaID]) {
    self.incarnation = incarnation
    self.founders = Set(founders).sorted()
    isIntroduced = self.founders.count <= 1
  }

  init(
    incarnation: Incarnation, generation: Generation, founders: [ReplicaID], isIntroduced: Bool,
    lives: [Life], recovery: Recovery?, contacts: [Contact], lastMember: ReplicaID,
    place: DirectoryMark?
  ) {
    self.incarnation = incarnation
    self.generation = generation
    self.founders = founders
    self.isIntroduced = isIntroduced
    self.recovery = recovery
    self.lastMember = lastMember
    self.place = place
    for life in lives { _ = learn(life) }
    for contact in contacts { note(contact) }
  }

  /// The known instance of a member.
  package func life(of replica: ReplicaID) -> Life? { lives.first { $0.replica == replica } }

  /// Records an instance of a member. For a known member, only an instance of a later generation
  /// replaces the recorded one: IDs are never reused, and a newly created directory has generation
  /// 0.
  ///
  /// - Returns: Whether the record has changed.
  package mutating func learn(_ life: Life) -> Bool {
    let place = lives.firstIndex { $0.replica >= life.replica } ?? lives.endIndex
    if place < lives.endIndex, lives[place].replica == life.replica {
      guard life.generation > lives[place].generation else { return false }
      lives[place] = life
    } else {
      lives.insert(life, at: place)
    }
    return true
  }

  /// The name and address that the log states for a member; nil if it states none.
  package func contact(of replica: ReplicaID) -> Contact? {
    contacts.first { $0.replica == replica }
  }

  /// Records the name and address that the log states for a member. The latest statement replaces
  /// earlier ones. A name or address beyond its limit, which earlier releases let into the log, is
  /// shortened.
  package mutating func note(_ contact: Contact) {
    let contact = contact.shortened
    let place = contacts.firstIndex { $0.replica >= contact.replica } ?? contacts.endIndex
    if place < contacts.endIndex, contacts[place].replica == contact.replica {
      contacts[place] = contact
    } else {
      contacts.insert(contact, at: place)
    }
  }

  /// Records that the log has given an ID to a member. The ID is never given again.
  package mutating func noteMember(_ replica: ReplicaID) { lastMember = max(lastMember, replica) }

  /// Removes the names and addresses of former members.
  package mutating func forgetContacts(exceptOf isMember: (ReplicaID) -> Bool) {
    contacts.removeAll { !isMember($0.replica) }
  }

  /// Whether other members may hold data that this member has lost. A voter is recorded here before
  /// its vote counts, so a member that knows no other decides alone.
  var hasOthers: Bool { founders.count != 1 || lives.count > 1 }

  /// Whether this member may have voted or acknowledged entries that other members count on.
  var mayHaveVoted: Bool { isIntroduced && lives.count > 1 }
}

// MARK: - Recovering

extension GroupRecord {
  /// The maximum number of recoveries that begin before one ends. More damage than that has a cause
  /// that a recovery does not remove.
  static let maximumFormers = 32
  private static let longestDamage = 1_000

  /// What a member that has lost data records until it has recovered.
  package struct Recovery: Hashable, Sendable {
    /// The incarnations by which other members may know this directory, oldest first.
    package internal(set) var formers: [Incarnation] = []
    /// A description of the damage, for the operator.
    package internal(set) var damage = ""
    /// Whether the damaged files have been set aside. Only then does this instance send messages.
    package internal(set) var isSettled = false
    /// Whether the directory is undamaged but may be an outdated copy.
    package internal(set) var isCopy = false
  }

  /// Begins a recovery: the member becomes a new instance, for which the votes and acknowledgements
  /// of the former one do not count.
  ///
  /// - Returns: False if too many recoveries have begun without one that ended.
  package mutating func beginRecovery(
    of replica: ReplicaID, as successor: Incarnation, damage: String, isSettled: Bool = false,
    isCopy: Bool = false
  ) -> Bool {
    let hasDamage = self.recovery.map { !$0.isCopy } ?? false
    var recovery = recovery ?? Recovery()
    if recovery.formers.isEmpty || recovery.isSettled {
      guard recovery.formers.count < Self.maximumFormers else { return false }
      recovery.formers.append(incarnation)
      incarnation = successor
      generation = generation.next
      _ = learn(Life(replica, incarnation, generation))
    }
    // The first damage explains the later ones.
    if recovery.damage.isEmpty { recovery.damage = String(damage.prefix(Self.longestDamage)) }
    recovery.isSettled = isSettled
    recovery.isCopy = isCopy && !hasDamage
    self.recovery = recovery
    return true
  }

  mutating func settle() { recovery?.isSettled = true }

  /// Records the place of the directory; nil leaves that to the next opening.
  package mutating func settle(at place: DirectoryMark?) { self.place = place }

  /// Records a place that no directory has, so that the next opening finds a copy.
  package mutating func markAsCopy() { place = DirectoryMark(.max) }

  /// Ends the recovery: the member has everything again that the group may count on.
  package mutating func endRecovery() { recovery = nil }
}
