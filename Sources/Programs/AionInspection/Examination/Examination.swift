package import AionLog
package import AionModel

/// The result of checking every byte of a data directory.
package struct Examination: Sendable {
  package var log: LogExamination
  package var snapshots: [SnapshotProof] = []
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
    // One after the other, because each uses all processors.
    log = try LogExamination(of: data)
    snapshots = try SnapshotProof.all(of: data)
    damages += snapshots.compactMap(\.damage)
    damages += connection(data)
    guard verdict != .clean || data.group == nil else { return }
    let start = NextStart(of: data)
    nextStart = start
    if verdict == .damaged, damages.isEmpty, log.findings.isEmpty, let damage = start.damage {
      damages = [damage]
    }
  }

  package var newestSnapshot: LogIndex {
    snapshots.last { $0.footer != nil }?.index ?? .zero
  }

  package var verdict: Verdict {
    if !damages.isEmpty { return .damaged }
    var verdict = Verdict.clean
    for finding in log.findings { verdict.add(finding.verdict(besideSnapshot: newestSnapshot)) }
    if let start = nextStart, case .refuses = start.outcome { verdict = .damaged }
    return verdict
  }

  /// Checks that the log continues where the newest intact snapshot ends.
  private func connection(_ data: DataDirectory) -> [LogDamage] {
    let newest = newestSnapshot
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
