package import AionLog
import AionModel

extension TornTail {
  /// A sentence about the incomplete batch. A crash and a cut file look the same.
  package var explanation: String {
    let missing = "At most entries after \(after.words) are missing; the next start "
    guard range.upperBound > range.lowerBound else {
      return "\(file) is empty: a crash, or a file that was cut or not copied. " + missing
        + "goes on from there"
    }
    let size = range.upperBound - range.lowerBound
    return "\(file) at byte \(range.lowerBound.bytes), after index \(after): \(size) of an "
      + "incomplete batch (\(finding)): a crash, or a cut file. " + missing
      + "drops what is there of it"
  }
}
