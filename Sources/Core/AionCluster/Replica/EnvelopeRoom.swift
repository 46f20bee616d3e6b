import AionModel
import Synchronization

/// The limit on received envelopes that wait for the member's thread, in bytes. Also counts the
/// envelopes that were dropped because of it.
package final class EnvelopeRoom: Sendable {
  private let taken = Atomic<Int>(0)
  private let dropped = Atomic<Int>(0)
  private let limit: Int

  package init(limit: ByteCount) { self.limit = limit.bytes }

  /// Reserves room for an envelope; false if there is not enough. An envelope that is longer than
  /// the limit never fits.
  package func take(_ size: ByteCount) -> Bool {
    guard taken.add(size.bytes, ordering: .relaxed).newValue <= limit else {
      giveBack(size)
      drop()
      return false
    }
    return true
  }

  /// Releases the room of an envelope that no longer waits.
  package func giveBack(_ size: ByteCount) { taken.subtract(size.bytes, ordering: .relaxed) }

  /// Counts a dropped envelope.
  package func drop() { dropped.add(1, ordering: .relaxed) }

  package var droppedCount: Int { dropped.load(ordering: .relaxed) }
}
