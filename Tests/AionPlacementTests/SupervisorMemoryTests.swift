import AionCatalog
import AionModel
import AionPlacement
import Testing

@Suite("What the supervisor keeps of a state")
struct SupervisorMemoryTests {
  @Test("It keeps no keys alive, and still knows how much of the room they take")
  func noKeys() {
    var machine = ClusterState()
    machine.raiseFeatureLevel(to: .newest)
    let put = Command.putExpiring([1], value: [2], expiry: .unlessRenewed(within: .seconds(1)))
    machine.apply(CommandBatch(put), at: machine.snapshot.applied.next)
    var supervisor = Supervisor(.init(MaintenanceRules()), seed: 0, from: .now)
    _ = supervisor.step(.look, in: machine.snapshot, at: .now)
    #expect(supervisor.state.metadataRecords.isEmpty)
    #expect(supervisor.state.expiries.isEmpty)
    #expect(supervisor.state.metadataLength == 130)
  }
}
