/// A problem that keeps a member from working normally.
package struct MemberProblem: Equatable, Sendable {
  /// The kind of problem, as `/metrics` names it.
  package enum Kind: String, CaseIterable, Sendable {
    case leaving
    /// The disk or the data on it has failed. The member takes no further part in the group.
    case failed
    case notIntroduced = "not_introduced"
    /// The process is joining and has received nothing from its group yet.
    case empty
    case notAMember = "not_a_member"
    case recovering
    case noLeader = "no_leader"
    case behind
    /// The member does not learn what the group has committed, or cannot get it.
    case cutOff = "cut_off"
    case diskFull = "disk_full"
    case readOnly = "read_only"
    /// The member's certificate, or an authority of it. Open connections go on.
    case certificateExpired = "certificate_expired"
    /// Another program has deleted files of the data directory. It lasts until a restart.
    case filesDeleted = "files_deleted"
    case slowDisks = "slow_disks"
    case slowLinks = "slow_links"

    /// Whether a leader with this problem takes no writes.
    var stopsWrites: Bool {
      ![.behind, .certificateExpired, .filesDeleted, .slowDisks, .slowLinks].contains(self)
    }

    /// Whether clients should use another member. A full disk only prevents writes, which only the
    /// leader does. Certificates tend to expire on all members at once: with none of them ready, a
    /// supervisor would refuse to roll out the repair.
    package var keepsClientsAway: Bool {
      ![.diskFull, .readOnly, .certificateExpired, .filesDeleted, .slowDisks, .slowLinks].contains(
        self)
    }
  }

  package var kind: Kind
  /// A description of the problem for the operator, with advice if there is any.
  package var text: String

  package init(_ kind: Kind, _ text: String) {
    self.kind = kind
    self.text = text
  }
}
