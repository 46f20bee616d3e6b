/// A slot as `pg_replication_slots` shows it.
package struct SlotStatus: Hashable, Sendable {
  package var name: String
  package var plugin: OutputPlugin
  package var isTemporary: Bool
  /// Everything before it has reached the client's disk.
  package var confirmed: LogSequenceNumber
  /// The connection that streams from it; nil: none.
  package var stream: Stream?

  package init(name: String, plugin: OutputPlugin, isTemporary: Bool, confirmed: LogSequenceNumber)
  {
    self.name = name
    self.plugin = plugin
    self.isTemporary = isTemporary
    self.confirmed = confirmed
  }

  package struct Stream: Hashable, Sendable {
    package var process: UInt32
    package var user: String
    package var application: String
    package var address: String?
    /// Everything before it has been sent.
    package var sent = LogSequenceNumber.zero
    package var written = LogSequenceNumber.zero
    package var applied = LogSequenceNumber.zero
    /// When the client last said how far it is, in microseconds since 2000; nil: not yet.
    package var lastReply: Int64?

    package init(process: UInt32, user: String, application: String) {
      self.process = process
      self.user = user
      self.application = application
    }
  }
}
