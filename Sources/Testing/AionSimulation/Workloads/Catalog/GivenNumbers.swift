package import AionCatalog
import AionModel

/// The blocks of numbers that clients have received. No number of a sequence may be in two of them.
package struct GivenNumbers {
  private var blocks: [[UInt8]: [(numbers: Range<Int>, index: LogIndex)]] = [:]

  package init() {}

  /// Checks the answer to a write. Call it once for each write, however often that was sent.
  package mutating func note(_ batch: CommandBatch, _ applied: Applied) -> Complaint? {
    for case (.reserveNumbers(let name, let count, _, _), .reserved(let first)) in zip(
      batch.commands, applied.outcomes)
    {
      let numbers = first..<first + count
      if let earlier = blocks[name]?.first(where: { $0.numbers.overlaps(numbers) }) {
        return Complaint(
          .stateInvariant,
          "the sequence \(name) gave \(earlier.numbers) at \(earlier.index), and \(numbers) at "
            + "\(applied.index)")
      }
      blocks[name, default: []].append((numbers, applied.index))
    }
    return nil
  }
}
