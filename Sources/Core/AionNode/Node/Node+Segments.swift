package import AionLog

extension Node {
  /// The job that prepares the next segment, once the current one is half full. Run it on another
  /// thread and pass its result to `adopt`. Without it the log prepares a smaller segment itself.
  package mutating func nextSegmentPreparation() -> SegmentPreparation<Directory>? {
    log.isNextSegmentDue ? log.nextPreparation() : nil
  }

  /// Whether `nextSegmentPreparation` may have a job. Asking this first costs less.
  package var isNextSegmentDue: Bool { log.isNextSegmentDue }

  /// Takes the result of a preparation; nil if it failed.
  package mutating func adopt(_ segment: PreparedSegment<Directory>?) { log.adopt(segment) }

  /// As `Log.advancedReach`.
  package var advancedReach: LogReach? { log.advancedReach }

  /// Records where the log ends, so that the next opening notices when the end is missing. Write
  /// nothing afterwards.
  package func close() { log.close() }
}
