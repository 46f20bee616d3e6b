package import AionServer
import Foundation

extension ClusterRig {
  /// A page of a member; nil when it does not answer.
  public func page(_ path: String, of number: Int) async -> (status: Int, text: String)? {
    guard let node = try? node(number), node.isRunning else { return nil }
    return await PageFetch.get(path, port: node.ports.pages)
  }

  /// The data directory of a member.
  package func directory(of number: Int) throws(RigFailure) -> String { try node(number).data }

  /// The loopback port of a member's HTTP pages.
  package func pagePort(of number: Int) throws(RigFailure) -> Int { try node(number).ports.pages }

  /// The loopback port of a member's HTTP interface.
  package func apiPort(of number: Int) throws(RigFailure) -> Int {
    guard let port = try node(number).ports.api else { throw .refused("the HTTP interface is off") }
    return port
  }

  /// The address of a running member's console; nil if there is none.
  package var console: String? {
    running.first.flatMap { try? apiPort(of: $0) }.map {
      "\(hasCertificates ? "https" : "http")://127.0.0.1:\($0)/console"
    }
  }

  /// The process id of a member; nil when it does not run.
  package func processIdentifier(of number: Int) throws(RigFailure) -> Int32? {
    try node(number).processIdentifier
  }

  /// The process ids of all running members.
  package var processIdentifiers: [Int32] {
    running.compactMap { try? processIdentifier(of: $0) }
  }

  /// The value of a metric without labels.
  package func metric(_ name: String, of number: Int) async -> Double? {
    let page = await page("/metrics", of: number)?.text
    let line = page?.split(separator: "\n").first { $0.hasPrefix("\(name) ") }
    return line.flatMap { Double($0.dropFirst(name.count + 1)) }
  }

  package func status(of number: Int) async -> StatusPage? {
    guard let page = await page("/status", of: number), page.status == 200 else { return nil }
    return try? JSONDecoder().decode(StatusPage.self, from: Data(page.text.utf8))
  }

  /// A page of a member. `page` gives up after two seconds, which a busy machine may take; this
  /// function asks again as long as the member runs.
  package func answeredPage(
    _ path: String, of number: Int
  ) async throws(RigFailure) -> (status: Int, text: String) {
    try await answer(path, of: number) { await page(path, of: number) }
  }

  /// The status of a member, once it has one.
  package func answeredStatus(of number: Int) async throws(RigFailure) -> StatusPage {
    try await answer("/status", of: number) { await status(of: number) }
  }

  /// The value of a metric without labels, once the member shows it.
  func answeredMetric(_ name: String, of number: Int) async throws(RigFailure) -> Double {
    try await answer("/metrics", of: number) { await metric(name, of: number) }
  }

  private func answer<Answer>(
    _ path: String, of number: Int, ask: () async -> Answer?
  ) async throws(RigFailure) -> Answer {
    let deadline = ContinuousClock.now + timeout
    while true {
      if let answer = await ask() { return answer }
      guard running.contains(number) else {
        throw .ended(
          node: number, status: try exitStatus(of: number) ?? 0, log: try log(of: number))
      }
      guard ContinuousClock.now < deadline, !Task.isCancelled else {
        throw .impatient("\(path) of n\(number)", seen: "no answer")
      }
      try? await Task.sleep(for: .milliseconds(10))
    }
  }

  /// Waits for a leader that is ready.
  public func leader(
    otherThan old: Int? = nil, within timeout: Duration? = nil,
    lookingEach pause: Duration = .milliseconds(50)
  ) async throws(RigFailure) -> Int {
    let pages = try await wait("a leader", timeout, lookingEach: pause) { pages in
      pages.contains { $0.value.role == "leader" && $0.value.isReady && $0.key != old }
    }
    let leading = pages.filter { $0.value.role == "leader" && $0.key != old }
    guard let newest = leading.max(by: { $0.value.term < $1.value.term }) else {
      throw .impatient("a leader", seen: "none")
    }
    return newest.key
  }

  /// Waits until the status pages of the running members meet a condition.
  @discardableResult
  package func wait(
    _ what: String, _ timeout: Duration? = nil,
    lookingEach pause: Duration = .milliseconds(50), until isMet: ([Int: StatusPage]) -> Bool
  ) async throws(RigFailure) -> [Int: StatusPage] {
    let deadline = ContinuousClock.now + (timeout ?? self.timeout)
    while true {
      var pages: [Int: StatusPage] = [:]
      for number in running { pages[number] = await status(of: number) }
      if isMet(pages) { return pages }
      guard ContinuousClock.now < deadline, !Task.isCancelled else {
        throw .impatient(what, seen: await lastSeen(pages))
      }
      try? await Task.sleep(for: pause)
    }
  }

  private func lastSeen(_ pages: [Int: StatusPage]) async -> String {
    let shown = pages.sorted { $0.key < $1.key }.map { number, page in
      "\(prefix)\(number) \(page.role) of \(page.leader.map(String.init) ?? "none") "
        + "term \(page.term) "
        + "applied \(page.applied) members \(page.members.map(\.replica)) ready \(page.isReady)"
    }
    let logs = numbers.compactMap { number in
      try? "\(prefix)\(number):\n\(node(number).log(lines: 8))"
    }
    return (shown + logs).joined(separator: "\n")
  }
}
