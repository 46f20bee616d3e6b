import AionLog
import AionModel
import AionRaft

// Names and addresses of members are stored in the log, in the entries that change the membership,
// and are sent along with snapshots. So a data directory alone is enough to find the other members.

extension Node {
  /// Records the contacts in entries that change the membership.
  mutating func noteContacts(
    from changes: [ConfigurationChange], effects: inout Effects<Machine>
  ) {
    var known = group
    for change in changes {
      for contact in MemberNews(of: change).contacts { known.note(contact) }
      for case .addLearner(let replica) in change.steps { known.noteMember(replica) }
    }
    replaceContacts(by: known, effects: &effects)
  }

  /// Records the contacts and the highest member ID that came with a snapshot.
  mutating func noteContacts(
    _ contacts: [GroupRecord.Contact], lastMember: ReplicaID, effects: inout Effects<Machine>
  ) {
    var known = group
    for contact in contacts { known.note(contact) }
    known.noteMember(lastMember)
    replaceContacts(by: known, effects: &effects)
  }

  /// Removes the contacts of former members.
  mutating func forgetContacts(effects: inout Effects<Machine>) {
    var known = group
    let membership = raft.membership
    known.forgetContacts { membership.contains($0) }
    replaceContacts(by: known, effects: &effects)
  }

  /// Saves the contacts, if they have changed. Contacts that a crash loses are still in the log.
  private mutating func replaceContacts(
    by known: GroupRecord, effects: inout Effects<Machine>
  ) {
    guard known != group else { return }
    group = known
    isGroupUnsaved = true
    saveGroup(effects: &effects)
    effects.contacts = group.contacts
  }

  /// As leader, proposes an entry with the contacts that members name, if the log has others: after
  /// an upgrade, or when a member has moved. Members that do not respond are left out, because
  /// another leader may have recorded newer contacts for them.
  mutating func shareContacts(effects: inout Effects<Machine>) {
    guard raft.isReadyForConfigurationChange, pendingMembership == nil,
      applied >= registrationIndex,
      raft.membership.members.count > 1
    else { return }
    let news = contacts.filter {
      raft.membership.contains($0.replica) && group.contact(of: $0.replica) != $0
        && isResponding($0.replica)
    }
    guard let first = news.first else { return }
    let change = ConfigurationChange(
      steps: [.update(first.replica)], context: MemberNews(contacts: news).encoded())
    guard
      case .appended(_, let indices, _)? = try? raft.propose([Proposal(.configuration(change))])
    else { return }
    registrationIndex = indices.lowerBound
  }
}
