package import AionModel
package import AionRaft

extension LogScanner {
  /// Looks for batches and segments that a running writer has added since the end of the log was
  /// reached. `next` then continues with them.
  package mutating func resume() throws(LogFault) {
    guard segment == nil, waiting.isEmpty else { return }
    let known = ended?.header.number
    do throws(FileError) {
      waiting = try directory.names().compactMap(SegmentNumber.init(fileName:))
        .filter { number in known.map { number > $0 } ?? true }.sorted().reversed()
    } catch {
      throw .file(error)
    }
    newest = waiting.first ?? newest
    guard var last = ended else { return }
    last.isLast = waiting.isEmpty
    last.window.refresh()
    segment = last
  }

  /// The position of the newest entry read so far.
  package var last: LogPosition { sequence.last }

  /// The newest hard state read so far.
  package var hardState: HardState { sequence.hardState }
}
