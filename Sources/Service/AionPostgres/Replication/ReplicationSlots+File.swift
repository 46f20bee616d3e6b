import AionFiles
import AionRPC
import AionSQL
import AionText
import Synchronization

// The file of persistent slots has one line for each slot: name, plugin and position.

extension ReplicationSlots {
  /// Malformed lines are ignored.
  func load(_ path: String) {
    let lines = (try? TextFile.lines(of: path, atMost: TextFile.listLimit)) ?? []
    for line in lines {
      let words = line.words(atMost: 3)
      guard words.count == 3, let plugin = OutputPlugin(rawValue: words[1]),
        let position = LogSequenceNumber(words[2])
      else { continue }
      restore(
        SlotStatus(name: words[0], plugin: plugin, isTemporary: false, confirmed: position))
    }
  }

  /// Replaces the file atomically if a slot has changed. After a crash a slot may be at an earlier
  /// position, and its client then receives some changes again.
  func save(_ path: String) {
    file.withLock { _ in
      guard let slots = takeChanged() else { return }
      let lines = slots.map { "\($0.name) \($0.plugin) \($0.confirmed)\n" }
      let bytes = Array(lines.joined().utf8)
      do { try AtomicFile(path, durability: .ifPossible).replace(by: bytes) } catch {
        // The disk may be full. The next save tries again.
        markChanged()
      }
    }
  }
}
