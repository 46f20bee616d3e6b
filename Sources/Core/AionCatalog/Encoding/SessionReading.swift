import AionModel
import AionWire

/// Collects and checks the sessions of a snapshot.
struct SessionReading: Sendable {
  private var sessions = RecordTree<SessionID, SessionRecord>.Builder()
  private var replies = RecordTree<SessionReplyKey, SessionReply>.Builder()

  /// - Returns: false if the session is not above the last one.
  mutating func append(_ session: Digested<SessionRecord>) -> Bool {
    sessions.append(session.record.id, session)
  }

  /// - Returns: false if the reply is not above the last one.
  mutating func append(_ reply: Digested<SessionReply>) -> Bool {
    replies.append(reply.record.key, reply)
  }

  mutating func finish(into snapshot: inout ClusterSnapshot) throws(WireError) {
    snapshot.sessionRecords = sessions.finish()
    snapshot.sessionReplies = replies.finish()
    for (_, session) in snapshot.sessionRecords.elements {
      snapshot.sessionUses.updateValue((), forKey: SessionUse(session.record))
    }
    for (key, reply) in snapshot.sessionReplies.elements {
      guard let session = snapshot.session(key.session), key.sequence >= session.answeredBelow,
        key.sequence.rawValue - session.answeredBelow.rawValue < Limits.unansweredPerSession
      else { throw WireError(.valueOutOfRange(field: SnapshotField.sessionReply), at: 0) }
      _ = snapshot.sessionRecords.changeValue(forKey: key.session) {
        $0.record.keptLength += ByteCount(reply.record.encoded.count)
      }
    }
  }
}
