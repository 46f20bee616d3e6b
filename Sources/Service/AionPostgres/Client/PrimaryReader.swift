import AionRPC

/// Queries all hosts of a PostgreSQL cluster, and returns the report of the primary with the
/// highest timeline. Each promotion begins a new timeline, so a former primary that returns has a
/// lower one.
package actor PrimaryReader {
  private let addresses: [Address]
  private let hosts: [HostReader]
  /// Each host's timeline, if it was a primary at its last answer.
  private var timelines: [UInt32?]

  /// - Parameter timeLimit: Applies separately to connecting, to the login and to the answer.
  package init(_ target: PostgresTarget, timeLimit: Duration = .seconds(3), seed: UInt64) {
    addresses = target.addresses
    hosts = addresses.map { HostReader(target, at: $0, timeLimit: timeLimit, seed: seed) }
    timelines = addresses.map { _ in nil }
  }

  private typealias Answer = HostReader.Answer

  /// - Parameter now: Decides whether a failed host is retried.
  /// - Throws: The reason why there is no report. It repeats until a host answers again.
  package func read(
    at now: ContinuousClock.Instant = .now
  ) async throws(ClientFault) -> PrimaryReport {
    let answers = await withTaskGroup(of: (Int, Answer).self) { group in
      for (place, host) in hosts.enumerated() {
        group.addTask { (place, await host.read(at: now)) }
      }
      var answers: [(Int, Answer)] = []
      for await answer in group { answers.append(answer) }
      return answers.sorted { $0.0 < $1.0 }.map(\.1)
    }
    var primaries: [(address: Address, report: PrimaryReport)] = []
    for (place, answer) in answers.enumerated() {
      guard case .success(let report) = answer else { continue }
      timelines[place] = report?.timeline
      // Two addresses may lead to one server.
      guard let report, !primaries.contains(where: { $0.report.started == report.started }) else {
        continue
      }
      primaries.append((addresses[place], report))
    }
    guard var best = primaries.max(by: { $0.report.timeline < $1.report.timeline }) else {
      throw fault(of: answers)
    }
    if let newer = timelines.firstIndex(where: { $0 ?? 0 > best.report.timeline }) {
      throw .unfit(
        "\(best.address) is a former primary, on timeline \(best.report.timeline); the primary "
          + "\(addresses[newer]), on timeline \(timelines[newer] ?? 0), does not answer")
    }
    if primaries.count > 1 {
      let all = primaries.map { "\($0.address) on timeline \($0.report.timeline)" }
      best.report.conflict =
        "\(primaries.count == 2 ? "two" : "\(primaries.count)") primaries take writes: "
        + "\(all.joined(separator: ", ")); stop all but one, or make them standbys"
    }
    return best.report
  }

  private func fault(of answers: [Answer]) -> ClientFault {
    let faults = answers.map { answer -> ClientFault in
      if case .failure(let fault) = answer { return fault }
      return .unfit("this PostgreSQL is a standby; name the primary, or all of them: host=a,b,c")
    }
    guard faults.count > 1 else { return faults[0] }
    return .unfit(zip(addresses, faults).map { "\($0): \($1)" }.joined(separator: "; "))
  }

  /// Closes the connections. The next read reconnects.
  package func close() async {
    for host in hosts { await host.close() }
  }
}
