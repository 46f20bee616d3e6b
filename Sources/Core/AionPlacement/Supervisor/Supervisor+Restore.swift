import AionCatalog
import AionLeadership
import AionModel

extension Supervisor {
  /// Below feature level 3, a confirmation takes two rounds if the first has to repeat splits. Each
  /// round is a survey, and then its entries, one after the other.
  struct PendingRestore: Sendable {
    let confirms: Bool
    var scope = RestoreSurvey.Scope.all
    var origin: ChangeOrigin?
    var roundsLeft = 2
    /// Of the first survey.
    var report: RestoreComparison?
    var batches: ArraySlice<CommandBatch> = []
  }

  /// A confirmation routes the shards itself.
  private var isConfirming: Bool { restores.values.contains(where: \.confirms) }

  mutating func searchForFormerLeaders() {
    guard !isRouting, !isConfirming, watch.elector.takeSearchForLeaders() else { return }
    isRouting = true
    let job = Job(request: Self.ownRequest) { [elector = watch.elector] in
      .formerLeaders(FormerLeaders(by: elector))
    }
    output.jobs.append(job)
  }

  mutating func route(to leaders: FormerLeaders) {
    watch.elector.note(leaders)
    guard let batch = leaders.routing, state.awaitsConfirmation else { return isRouting = false }
    propose(batch, for: .routing)
  }

  mutating func beginRestore(_ id: RequestID, _ restore: PendingRestore) {
    guard state.awaitsConfirmation || state.cluster.restored > .zero else {
      return answer(id, .success(.restore(RestoreComparison(.notRestored))))
    }
    advanceRestore(id, restore)
  }

  mutating func continueRestore(_ id: RequestID, with survey: RestoreSurvey) {
    guard var restore = restores[id] else { return }
    guard !survey.batches.isEmpty else {
      var report = survey.report
      report.stage = report.findings.isEmpty ? .notRestored : .confirmed
      return answer(id, .success(.restore(report)))
    }
    guard restore.confirms else { return answer(id, .success(.restore(survey.report))) }
    restore.report = restore.report ?? survey.report
    restore.batches = survey.batches[...]
    advanceRestore(id, restore)
  }

  mutating func continueRestore(_ id: RequestID, after outcome: BatchOutcome) {
    guard let restore = restores[id] else { return }
    if case .failure(let error) = outcome { return answer(id, .failure(error)) }
    advanceRestore(id, restore)
  }

  private mutating func advanceRestore(_ id: RequestID, _ restore: PendingRestore) {
    // Before each entry, because a host may show a fork while a confirmation is under way.
    let witnesses = state.forkWitnesses
    guard
      !state.cluster.isBehindHosts || restore.scope == .forced
        || restore.scope == .all && !witnesses.isEmpty && witnesses.allSatisfy(state.isBarred)
    else { return answer(id, .failure(Refusals.behindHosts(()))) }
    var restore = restore
    if !state.awaitsConfirmation, restore.batches.isEmpty, var report = restore.report {
      report.stage = .confirmed
      return answer(id, .success(.restore(report)))
    }
    if var batch = restore.batches.popFirst() {
      batch.origin = restore.origin
      propose(batch, for: .request(id))
    } else {
      guard restore.roundsLeft > 0 else { return answer(id, .failure(Refusals.unconfirmed(()))) }
      restore.roundsLeft -= 1
      startJob(for: id) { [scope = restore.scope] in .survey($0.restoreSurvey(scope)) }
    }
    restores[id] = restore
  }
}
