// The file `accepted-loss`: a line of text for each repair that lost entries, the oldest first.
// An opening refuses the directory of a lone member by it (`OpeningFindings`).
//
//   120001 2026-03-01T12:30:05.250Z      the first lost entry, and the time of the repair

import AionCluster
import AionLog
import AionModel
import AionText

/// A loss that an operator accepted with `aionlog repair --accept-loss`.
///
/// The repaired log is intact, so nothing else in the directory shows that it once was longer.
struct AcceptedLoss: Sendable {
  var first: LogIndex
  var time: WallTime

  private static let fileName = acceptedLossName

  /// The losses that an opening sees. A time that cannot be understood becomes `WallTime.epoch`.
  static func read(in data: DataDirectory) throws(LogFault) -> [AcceptedLoss] {
    try data.files.acceptedLosses().map {
      AcceptedLoss(first: $0.first, time: WallTime(written: $0.time) ?? .epoch)
    }
  }

  /// For reports; empty if the file cannot be read.
  static func all(in data: DataDirectory) -> [AcceptedLoss] { (try? read(in: data)) ?? [] }

  /// Writes no file if there is no loss.
  static func write(_ losses: [AcceptedLoss], to directory: PosixLogDirectory) throws(FileError) {
    guard !losses.isEmpty else { return }
    let file = NewFile(try directory.create(fileName))
    for loss in losses { file.write(Array("\(loss.first.rawValue) \(loss.time)\n".utf8)) }
    try file.finish()
    try directory.sync()
  }

  var words: String {
    "a repair at \(time) accepted the loss of entry \(first.words) and all after it"
  }
}
