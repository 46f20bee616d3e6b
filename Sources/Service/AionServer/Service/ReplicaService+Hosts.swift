import AionCatalog
import AionCluster
package import AionLeadership
import AionModel
import AionPlacement
import AionRPC
import Synchronization

#if HTTP
  import AionHTTP
#endif

extension ReplicaService: HostService {
  func supervise(_ request: Supervisor.Request) async throws(ClusterError) -> Supervisor.Answer {
    let runtime = try switchboard.watch.runtime(of: switchboard.leading())
    switch request {
    case .heartbeat, .host: switchboard.watch.meters.heartbeats.add()
    case .stop, .failOver, .surveyRestore, .confirmRestore, .orphans, .risks, .vet: break
    }
    return try await runtime.ask(request)
  }

  func answer(host request: HostRequest) async throws(ClusterError) -> HostAnswer {
    if let script = switchboard.watch.script.withLock({ $0 }) { return try await script(request) }
    guard case .host(let draft) = try await supervise(.host(request)) else {
      preconditionFailure("the request of \(request.node) has another kind of answer")
    }
    guard draft.isLarge else { return draft.completed() }
    return await withTaskExecutorPreference(BulkExecutor.shared) { draft.completed() }
  }

  func answer(
    elector request: ElectorRequest, author: ChangeOrigin.Author?
  ) async throws(ClusterError) -> ElectorAnswer {
    let origin = ChangeOrigin(author: author)
    let asked: Supervisor.Request
    switch request {
    case .stop(let nodes, let limit, let cause):
      asked = .stop(nodes, for: limit, by: ChangeOrigin(author: author, cause: cause))
    case .failOver(let shard, let node): asked = .failOver(shard, to: node, by: origin)
    case .survey: asked = .surveyRestore
    case .confirm(let force): asked = .confirmRestore(force: force, by: origin)
    case .orphans(let table, let purge): asked = .orphans(of: table, purge: purge, by: origin)
    case .risks(let commands): asked = .risks(of: commands)
    case .noteBackup:
      switchboard.backups.note()
      return .lines([])
    case .space:
      let (watch, state) = try switchboard.watch.current(under: switchboard.leading())
      return .space(watch.spaceReport(in: state))
    case .view(let target): return try await leadersView(target)
    }
    return switch try await supervise(asked) {
    case .restore(let report): .restore(report)
    case .orphans(let all): .orphans(Array(all.prefix(ElectorAnswer.orphanLimit)), total: all.count)
    case .risks(let risks): .risks(risks)
    case .heartbeat, .host, .stopReserved, .sealed, .vetted: .lines([])
    }
  }

  private func leadersView(_ target: String) async throws(ClusterError) -> ElectorAnswer {
    try await switchboard.leading().confirm()
    #if HTTP
      let view = await Console.view(target, of: self)
      return .view(status: view.status, html: view.html)
    #else
      throw .other(sqlState: "0A000", message: "this member has no console for \(target)")
    #endif
  }
}

extension Switchboard: WriteGate {
  func vet(_ batch: CommandBatch) async throws(ClusterError) {
    _ = try await watch.runtime(of: leading()).ask(.vet(batch))
  }
}

extension MemberServer {
  package typealias HostScript = @Sendable (HostRequest) async throws(ClusterError) -> HostAnswer

  /// Answers the hosts in place of the elector, so that the checks of an engine can give it any
  /// assignment over the real protocols.
  package func answerHosts(by script: @escaping HostScript) {
    switchboard.watch.script.withLock { $0 = script }
  }
}
