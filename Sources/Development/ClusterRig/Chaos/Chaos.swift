import AionModel

/// Injects faults drawn from a seed while clients work, and then checks their answers.
package struct Chaos: Sendable {
  /// One injected fault.
  package struct Fault: Sendable {
    package var kind: FaultKind
    package var text: String
    /// Measured from the start of the clients.
    package var time: Range<Duration>
    /// The longest time without an acknowledged write during the fault.
    package var silence: Duration
  }

  /// The result of a run.
  package struct Report: Sendable {
    package var faults: [Fault]
    package var trial: Trial.Report
    package var stalls: MachineWatch.Stalls
  }

  package var clients: Int
  /// The number of processes when faults begin: missing ones join before, under load. nil: the
  /// founders.
  package var nodes: Int?
  /// The duration of the faults, without the growth before them.
  package var duration: Duration
  package var seed: UInt64
  /// The faults to inject; each once before any is repeated.
  package var kinds: [FaultKind]

  package init(
    clients: Int, nodes: Int? = nil, duration: Duration, seed: UInt64, kinds: [FaultKind]
  ) {
    self.clients = clients
    self.nodes = nodes
    self.duration = duration
    self.seed = seed
    self.kinds = kinds
  }

  /// Settings of the processes, with which a new member has to get a snapshot.
  package static let settings = ["AIOND_KEPT_ENTRIES": "100"]

  /// - Parameter report: Called after each fault.
  /// - Throws: `RigFailure` when a fault does not have its expected result.
  package func run(
    on rig: ClusterRig, _ report: (Fault) -> Void = { _ in }
  ) async throws -> Report {
    var faults: [Fault] = []
    let machine = try MachineWatch(in: rig.folder)
    defer { _ = machine.end() }
    let trial = try await Trial(clients: clients, seed: seed).run(on: rig) { recorder in
      var injector = FaultInjector(at: rig, watching: recorder, seed: seed)
      func done(_ kind: FaultKind, since begun: Duration, _ text: String) {
        let time = begun..<recorder.now
        let fault = Fault(
          kind: kind, text: text, time: time, silence: recorder.longestSilence(in: time))
        report(fault)
        faults.append(fault)
      }
      if let nodes, rig.numbers.count < nodes {
        done(.growth, since: recorder.now, try await injector.grow(to: nodes))
      }
      let end = ContinuousClock.now + duration
      var ahead: [FaultKind] = []
      while ContinuousClock.now < end {
        if ahead.isEmpty { ahead = kinds.shuffled(using: &injector.generator) }
        let kind = ahead.removeFirst()
        done(kind, since: recorder.now, try await injector.inject(kind))
      }
    }
    return Report(faults: faults, trial: trial, stalls: machine.end())
  }
}
