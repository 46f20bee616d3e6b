import AionOutput
import CrashRig
import PostgresCapture

/// The result of a run, as `--json` prints it.
struct Report: Encodable {
  var seed: UInt64
  var directory: String
  /// False for a debug build, which computes many times slower.
  var isOptimized = Build.isOptimized
  var imported: ImportReport?
  var crash: CrashReport?
  var files: FileReport?
  var inspector: InspectorReport?

  var json: String {
    get throws { try jsonText(isIndented: true) }
  }
}

struct ImportReport: Encodable {
  var summary: PostgresImporter.Summary
  var catalogVersion: UInt64
  var placementEpoch: UInt64
  var digest: String
  var seconds: Double
}

struct CrashReport: Encodable {
  var killedAfter: Int
  var outcome: CrashRound.Outcome
}

struct FileReport: Encodable {
  var segments = 0
  var batches = 0
  var entries = 0
  /// Records before compression.
  var bytesRaw = 0
  /// Records as they are in the files, with their headers.
  var bytesPacked = 0
  /// The length of the files, including preallocated space.
  var bytesOnDisk = 0
}

struct InspectorReport: Encodable {
  var verifyExitCode: Int32
}
