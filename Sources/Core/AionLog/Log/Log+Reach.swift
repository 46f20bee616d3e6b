import AionModel

extension Log {
  /// How far the log is durable; nil while that may not be recorded.
  private var reach: LogReach? {
    guard poison == nil, !hasCopiedReach, let current else { return nil }
    return LogReach(
      incarnation: group?.incarnation ?? 0, generation: group?.generation ?? 0,
      segment: current.number, offset: current.syncedOffset, last: last.index, isClosed: false,
      mark: nil)
  }

  /// For `LogReach.writeAsSecond`. Nil while a batch is not synced, and if the first record says as
  /// much.
  package var advancedReach: LogReach? {
    guard current?.syncedOffset == current?.offset, superseded == nil, reach != notedReach, isSound
    else { return nil }
    return reach
  }

  /// Records how far the log reaches. Only the next opening uses it, to detect a missing end. A
  /// failure is ignored: the log still reaches as far as the older record says.
  func noteReach() {
    guard let reach, (try? reach.write(to: root)) != nil else { return }
    notedReach = reach
    isNotedAsClosed = false
  }

  /// Runs before the first write, if the opening could not replace the record of a closed log. By
  /// that record, an old snapshot would pass for the complete state. This needs no free space.
  func withdrawClosing() throws(LogFault) {
    guard let reach else { return }
    do throws(FileError) {
      do throws(FileError) { try reach.overwrite(in: root) } catch {
        // A file system that copies on write has no room even for that.
        if error.kind != .notFound { try root.remove(LogReach.fileName) }
      }
      // The opening may have replaced the file, and failed to sync its name.
      do throws(FileError) { try root.renewNames() } catch {
        guard error.kind == .noSpace else { throw error }
        try root.sync()
      }
    } catch {
      throw refusal(error)
    }
    isNotedAsClosed = false
  }

  /// Records the end of the log. Nothing may be written to the log afterwards.
  ///
  /// Without this record, such as after a crash, the next opening cannot tell whether entries are
  /// missing behind the last place that was recorded.
  package func close() {
    guard (try? sync()) != nil else { return }
    if var end = reach {
      end.isClosed = true
      do throws(LogFault) { try end.write(to: root) } catch {
        if case .diskFull = error { try? end.overwrite(in: root) }
      }
      isNotedAsClosed = true
    }
    try? renewMark()
  }
}
