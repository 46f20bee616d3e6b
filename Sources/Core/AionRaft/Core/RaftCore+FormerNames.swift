// Names of earlier releases, for programs that use them.

extension RaftCore {
  @available(*, deprecated, renamed: "deferCommitAnnouncements()")
  public mutating func putOffTellingCommit() { deferCommitAnnouncements() }

  @available(*, deprecated, renamed: "sendDeferredCommit()")
  public mutating func tellCommit() { sendDeferredCommit() }
}
