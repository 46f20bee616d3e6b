package import AionLog
package import AionModel

/// The result of checking every byte of a data directory.
package struct Examination: Sendable {
  package var log: LogExamination
  package var snapshots: [SnapshotProof] = []
  /// Nil if the directory has no spare snapshot.
  package var spare: SnapshotProof?
  /// Whether the newest snapshot has every entry that the log ever had.
  var isCovered = false
  /// Damage outside the log: in small files, in snapshots, or between log and snapshots.
  package var damages: [LogDamage] = []
  /// Damaged files that were set aside. They are not checked.
  package var setAside: [String]
  /// What a server would do; nil if nothing was found that could keep it from opening.
  package var nextStart: NextStart?

  /// - Throws: `LogFault.file` if the system refuses to read.
  package init(of data: DataDirectory) throws(LogFault) {
    do throws(FileError) { setAside = try data.files.filesSetAside() } catch {
      throw .file(error)
    }
    if let damage = data.identityDamage { damages.append(damage) }
    do throws(LogFault) { damages += try data.files.damagedRecords() } catch {
      guard case .damaged(let damage) = error else { throw error }
      if damages.last != damage { damages.append(damage) }
    }
    // Before the log, which a running member keeps ahead of it.
    spare = try SnapshotProof(spareOf: data)
    // One after the other, because each uses all processors.
    log = try LogExamination(of: data)
    snapshots = try SnapshotProof.all(of: data)
    damages += (snapshots + [spare]).compactMap { $0?.damage }
    isCovered = data.isCovered(by: newest?.description)
    damages += connection(data)
    let isSuspect = verdict != .clean || data.group == nil || spare?.index ?? .zero > log.last.index
    guard isSuspect || !AcceptedLoss.all(in: data).isEmpty else { return }
    let start = NextStart(of: data)
    guard isSuspect || start.needsRestore else { return }
    nextStart = start
    if verdict <= .torn, start.needsRestore, let end = start.report?.missingEnd { damages = [end] }
    if verdict == .damaged, damages.isEmpty, log.findings.isEmpty, let damage = start.damage {
      damages = [damage]
    }
  }

  /// The newest intact snapshot. The spare one counts only if the other files need it.
  var newest: SnapshotProof? {
    let ordinary = snapshots.last(where: \.isWhole)
    let start = ordinary?.index ?? .zero
    guard let spare, spare.isWhole, spare.index > start else { return ordinary }
    let isLogWhole =
      log.findings.allSatisfy { $0.verdict(besideSnapshot: start) <= .torn }
      && log.firstIndex ?? LogIndex(.max) <= start.next && log.last.index >= spare.index
    return isLogWhole ? ordinary : spare
  }

  package var newestSnapshot: LogIndex { newest?.index ?? .zero }

  package var verdict: Verdict {
    if !damages.isEmpty { return .damaged }
    var verdict = Verdict.clean
    // A directory that needs its spare snapshot is not clean.
    let ordinary = snapshots.last(where: \.isWhole)?.index ?? .zero
    for finding in log.findings { verdict.add(finding.verdict(besideSnapshot: ordinary)) }
    if let start = nextStart, !start.needsRestore, case .refuses = start.outcome {
      verdict = .damaged
    }
    return verdict
  }

  /// Checks that the log continues where the newest intact snapshot ends.
  private func connection(_ data: DataDirectory) -> [LogDamage] {
    let newest = snapshots.last(where: \.isWhole)?.index ?? .zero
    if log.segments.isEmpty {
      // The finding about the missing end of the log says more.
      guard log.findings.isEmpty else { return [] }
      // A server always has a segment, except while it recovers from damage that left none.
      guard data.group?.recovery == nil else { return [] }
      let finding = LogDamage.Finding.segmentMissing(named: "the newest")
      return [LogDamage(file: "log", offset: .zero, after: newest, finding: finding)]
    }
    guard let first = log.firstIndex, first > newest.next else { return [] }
    return [
      LogDamage(
        file: log.segments[0].name, offset: .zero, after: newest,
        finding: .doesNotConnect(snapshot: newest, logBegins: first))
    ]
  }
}
