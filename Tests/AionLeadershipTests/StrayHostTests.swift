import AionCatalog
import AionLeadership
import AionModel
import SupervisorSupport
import Testing

@Suite("Hosts with copies of another catalog")
struct StrayHostTests {
  @Test("One is forgotten when it registers, or has not called for ten minutes")
  func forgetting() throws {
    let cluster = try HostedCluster()
    var strays = StrayHosts()
    for node in ["a", "x"] as [NodeID] { strays.note(node, in: cluster.state, at: cluster.now) }
    #expect(strays.current(in: cluster.state, at: cluster.now) == ["a", "x"])
    try cluster.start("x")
    try cluster.pass(.seconds(1))
    #expect(strays.current(in: cluster.state, at: cluster.now) == ["a"])
    #expect(strays.current(in: cluster.state, at: cluster.now + .seconds(600)) == [])
    let later = strays.current(in: ClusterSnapshot(), at: cluster.now + .seconds(600))
    #expect(later == ["a", "x"], "an empty catalog does not get well by waiting")
  }
}
