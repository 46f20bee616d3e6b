package import AionLog
import AionModel

/// The disk of one member. A crash loses unsynced changes. Operations take time and fail; the disk
/// fills up and rots.
///
/// A crash can come at any moment of a call that has already returned to the member.
///
/// `LogDirectory` requires `Sendable` for its other users.
/// It is unchecked here, because one thread uses a world.
package final class SimulatedDisk: @unchecked Sendable {
  /// The time on this disk. Every operation advances it.
  package private(set) var time = Moment.start
  /// When the current call began. A crash cannot come earlier.
  private(set) var present = Moment.start
  package var speed: DiskSpeed
  package var faults = DiskFaults()
  /// The size limit for all files together; nil for none.
  var capacity: Int?
  /// Distinguishes the disk from its copies; nil if the system cannot.
  var mark: DirectoryMark?
  var tally = DiskTally()

  var generator: SplitMix64
  var contents = DiskContents()

  package init(seed: UInt64, speed: DiskSpeed = DiskSpeed()) {
    generator = SplitMix64(seed: seed)
    self.speed = speed
  }

  /// Sets the time at which a member starts to use the disk.
  func begin(at now: Moment) {
    time = now
    present = now
  }

  /// The root directory.
  package var root: SimulatedDirectory { SimulatedDirectory(disk: self, path: "/") }

  func names(in path: String) -> [String: FileContents] { contents.files(in: path) }

  /// Handles a loss of power.
  package func crash(at now: Moment, _ survival: CrashSurvival) {
    contents.crash(at: now.onDisk, survival, &generator)
  }

  /// As `DiskContents.loseProcess`.
  package func loseProcess() { contents.loseProcess() }

  /// Fills the disk up to `room` bytes.
  package func fill(leaving room: Int) { capacity = contents.used + room }

  /// The number of bytes that can still be written.
  var room: Int {
    guard let capacity else { return .max }
    return max(0, capacity - contents.used)
  }
}

/// How long operations take.
package struct DiskSpeed: Hashable, Sendable {
  /// A read, a write, or a change of a name.
  package var operation = Span.microseconds(5)
  /// A sync of a file or a directory.
  package var sync = Span.microseconds(200)
  /// The factor by which everything is slower for now.
  package var slowness = 1

  package init() {}
}

/// How often operations fail with an input/output error.
package struct DiskFaults: Hashable, Sendable {
  package var read = Odds.never
  package var write = Odds.never
  package var sync = Odds.never

  package init() {}
}

/// Counts the operations and failures of a disk.
struct DiskTally {
  var syncs = 0
  var failedReads = 0
  var failedWrites = 0
  var failedSyncs = 0
  var refusedForRoom = 0

  var failures: Int { failedReads + failedWrites + failedSyncs }
}

extension SimulatedDisk {
  /// Lets an operation take its time, or fail.
  func begin(_ operation: FileError.Operation, _ path: String) throws(FileError) {
    time += speed.operation * speed.slowness
    if operation == .read {
      guard faults.read.perMillion > 0, generator.happens(faults.read) else { return }
      tally.failedReads += 1
      throw FileError(.deviceFailure, operation, path: path)
    }
    guard faults.write.perMillion > 0, operation == .write, generator.happens(faults.write) else {
      return
    }
    tally.failedWrites += 1
    throw FileError(.deviceFailure, operation, path: path)
  }

  func beginSync(_ path: String) throws(FileError) {
    tally.syncs += 1
    guard faults.sync.perMillion > 0, generator.happens(faults.sync) else { return }
    passSync()
    tally.failedSyncs += 1
    throw FileError(.deviceFailure, .sync, path: path)
  }

  /// Takes between half and one and a half times the usual time of a sync.
  func passSync() {
    let usual = speed.sync.microseconds
    time += Span(microseconds: usual / 2 + generator.below(usual + 1)) * speed.slowness
  }
}

extension Moment {
  var onDisk: DiskTime { DiskTime(microseconds: microseconds) }
}
