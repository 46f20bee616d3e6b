import Foundation

/// The condition of a member's disk.
public enum DiskCondition: Hashable, Sendable {
  case sound
  /// ENOSPC after this many more bytes; also for overwriting, as on a copy-on-write file system.
  case full(after: Int)
  /// Writes and syncs do not return.
  case stalled
  /// Syncs fail with EIO.
  case failingSyncs
}

/// How often a process has met injected faults.
package struct HostileEncounters: Equatable, Sendable {
  package var refusedWrites: Int64
  package var failedSyncs: Int64
  package var stalledCalls: Int64
  package var shiftedReadings: Int64
}

/// Injects faults into the disk and wall clock of one process: by a library that is loaded before
/// the C library (`Sources/System/CHostileSystem/hostile_system.c`), and a control file that both
/// processes map.
struct HostileSystem: Sendable {
  /// The words of the control file, in the order of the table in `hostile_system.c`.
  private enum Word: Int {
    case magic, stalled, failingSyncs, room, ahead
    case refusedWrites, failedSyncs, stalledCalls, shiftedReadings

    static let count = 9
  }

  private static let library = "libHostileSystem.so"
  private let path: String
  private let program: String
  private let directory: String

  /// - Parameters:
  ///   - folder: An existing folder for the control file.
  ///   - directory: The name of the folder in it to whose files the faults apply.
  init(in folder: String, for directory: String) throws(RigFailure) {
    guard let found = ProgramPath.find(Self.library) else {
      throw .system(
        "\(Self.library) is not built beside this program; it is a product of this package, "
          + "and for Linux only")
    }
    program = found
    // The library compares paths of open files, which have no symbolic links.
    let real = URL(fileURLWithPath: folder).resolvingSymlinksInPath().path
    self.directory = "\(real)/\(directory)"
    path = "\(folder)/hostility"
    var words = [Int64](repeating: 0, count: Word.count)
    words[Word.magic.rawValue] = Array("AIONHST1".utf8).withUnsafeBytes { bytes in
      bytes.loadUnaligned(as: Int64.self)
    }
    words[Word.room.rawValue] = -1
    let bytes = words.withUnsafeBytes { Data($0) }
    guard FileManager.default.createFile(atPath: path, contents: bytes) else {
      throw .system("cannot write \(path)")
    }
  }

  /// The variables that make the process load the library.
  var environment: [String: String] {
    [
      "LD_PRELOAD": program, "AION_HOSTILE_CONTROL": path, "AION_HOSTILE_DIRECTORY": directory,
    ]
  }

  func set(_ condition: DiskCondition) {
    let room: Int64 = if case .full(let room) = condition { Int64(room) } else { -1 }
    write(room, to: .room)
    write(condition == .failingSyncs ? 1 : 0, to: .failingSyncs)
    write(condition == .stalled ? 1 : 0, to: .stalled)
  }

  /// - Parameter nanoseconds: How far the wall clock is ahead; negative: behind.
  func setClock(ahead nanoseconds: Int64) { write(nanoseconds, to: .ahead) }

  var encounters: HostileEncounters {
    HostileEncounters(
      refusedWrites: read(.refusedWrites), failedSyncs: read(.failedSyncs),
      stalledCalls: read(.stalledCalls), shiftedReadings: read(.shiftedReadings))
  }

  // The process has the file mapped, so it sees a write at once.

  private func write(_ value: Int64, to word: Word) {
    let file = open(path, O_WRONLY | O_CLOEXEC)
    precondition(file >= 0, "\(path) is gone while its node is there")
    defer { close(file) }
    var value = value
    let count = pwrite(file, &value, 8, off_t(8 * word.rawValue))
    precondition(count == 8, "wrote \(count) of 8 bytes of \(path)")
  }

  private func read(_ word: Word) -> Int64 {
    let file = open(path, O_RDONLY | O_CLOEXEC)
    guard file >= 0 else { return 0 }
    defer { close(file) }
    var value: Int64 = 0
    return pread(file, &value, 8, off_t(8 * word.rawValue)) == 8 ? value : 0
  }
}
