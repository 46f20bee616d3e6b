package import AionRaft

extension Node {
  /// The Raft core, for code that checks a member and decides nothing by it.
  package var core: RaftCore { raft }
}
