import AionRPC
import AionSQL
import AionText
import Synchronization

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

// The slots that outlive the process, a line for each: name, plugin, place.

extension ReplicationSlots {
  /// Reads what `save` wrote; lines that it did not write say nothing.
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

  /// Replaces the file in one step, if there is anything new. After a crash a slot may be at an
  /// earlier place: its client gets some changes again.
  func save(_ path: String) {
    file.withLock { _ in
      guard let slots = takeChanged() else { return }
      let lines = slots.map { "\($0.name) \($0.plugin) \($0.confirmed)\n" }
      do { try lines.joined().write(toFile: path, atomically: true, encoding: .utf8) } catch {
        // A full disk, for example; the next change tries again.
        markChanged()
      }
    }
  }
}
