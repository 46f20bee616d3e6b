/// A slot as `pg_replication_slots` shows it.
package struct SlotStatus: Hashable, Sendable {
  package var name: String
  package var plugin: OutputPlugin
  package var isTemporary: Bool
  /// The client has flushed everything before this position.
  package var confirmed: LogSequenceNumber
  /// The active stream, if any.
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
    /// Everything before this position has been sent.
    package var sent = LogSequenceNumber.zero
    package var written = LogSequenceNumber.zero
    package var applied = LogSequenceNumber.zero
    /// The time of the client's last status update, in microseconds since 2000.
    package var lastReply: Int64?

    package init(process: UInt32, user: String, application: String) {
      self.process = process
      self.user = user
      self.application = application
    }
  }
}
