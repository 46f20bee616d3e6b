// The file `accepted-loss`: a line of text for each repair that lost entries, the oldest first.
// An opening refuses the directory of a lone member by it (`OpeningFindings`).
//
//   120001 2026-03-01T12:30:05.250Z      the first lost entry, and the time of the repair

import AionCluster
import AionLog
import AionModel
import AionText

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// A loss that an operator accepted with `aionlog repair --accept-loss`.
///
/// The repaired log is intact, so nothing else in the directory shows that it once was longer.
struct AcceptedLoss: Sendable {
  var first: LogIndex
  var time: WallTime

  private static let fileName = acceptedLossName

  /// Lines that cannot be understood are ignored.
  static func all(in data: DataDirectory) -> [AcceptedLoss] {
    let file = FileManager.default.contents(atPath: data.path + "/" + fileName) ?? Data()
    return ((try? LineReader.lines(of: Array(file))) ?? []).compactMap { line in
      let fields = line.words()
      guard fields.count >= 2, let first = UInt64(fields[0]),
        let time = WallTime(fields[1], now: .epoch)
      else { return nil }
      return AcceptedLoss(first: LogIndex(first), time: time)
    }
  }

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
