import AionPlane
import ClusterRig
import Testing

@Suite("The clients of the keys, on a control plane in memory", .timeLimit(.minutes(5)))
struct KeyWorkloadTests {
  private func run(steps: Int) async -> [KeyClientReport] {
    let workload = KeyWorkload(seed: 1, timeout: .seconds(240), pause: .zero, mayShiftClocks: false)
    return await workload.run(on: [InMemoryControlPlane()]) { $0 < steps }
  }

  @Test("Each of the nine kinds writes, and passes its check")
  func allKinds() async {
    let reports = await run(steps: 24)
    #expect(
      reports.map(\.kind) == [
        "transfers", "queue", "jobs", "additions", "sequence", "cancelled-writes", "listings",
        "observers",
        "expiring-keys", "fenced-writes",
      ])
    #expect(reports.compactMap(\.violation) == [])
  }

  @Test("A kind without an acknowledged write fails, although its last check passes")
  func neverRan() async {
    let reports = await run(steps: 0)
    #expect(
      reports.map(\.violation)
        == reports.map { "\($0.kind): no write was acknowledged, so its check never ran" })
  }
}
