import AionModel
import AionRaft

extension Output {
  /// The lines that a block shows for an output.
  var transcriptText: String {
    var lines: [String] = []
    if let leadership {
      let leader = leadership.leader ?? ReplicaID(0)
      lines.append("Lead:\(leader) State:\(leadership.role.transcriptText)")
    }
    if let hardState { lines.append("HardState \(hardState.transcriptText)") }
    if !reads.isEmpty {
      lines.append("ReadStates:")
      lines += reads.map { "\"\($0.read)\" at \($0.index)" }
    }
    lines += section("Entries:", entries.map(\.transcriptText))
    if let snapshot { lines.append("Snapshot \(snapshot.transcriptText)") }
    lines += section("CommittedEntries:", committed.map(\.transcriptText))
    lines += section("Messages:", sent.map(\.transcriptText))
    guard !lines.isEmpty else { return "<empty Ready>" }
    return "Ready MustSync=\(requiresSync):\n" + lines.map { $0 + "\n" }.joined()
  }

  /// All messages in the order of etcd's transcripts: acknowledgements are last. etcd sends vote
  /// requests before the sync; here they wait for it, but are printed in the same place.
  var sent: [Message] {
    let early = messagesAfterSync.filter { !$0.isAcknowledgement }
    return messages + early + messagesAfterSync.filter(\.isAcknowledgement)
  }

  private func section(_ title: String, _ lines: [String]) -> [String] {
    lines.isEmpty ? [] : [title] + lines
  }
}

extension Message {
  fileprivate var isAcknowledgement: Bool {
    switch body {
    case .appendReply, .voteReply, .preVoteReply: true
    default: false
    }
  }
}
