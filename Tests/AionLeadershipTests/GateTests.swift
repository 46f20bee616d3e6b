import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import Testing

extension HostedCluster {
  /// The code with which the gate refuses the commands.
  fileprivate func refusal(of commands: Command...) throws -> String? {
    let batch = CommandBatch(commands)
    guard batch.meetsGate(isUnconfirmed: state.mayBeBehindHosts) else { return nil }
    do { _ = try ask(.vet(batch)) } catch let error as ClusterError { return error.sqlState }
    return nil
  }
}

@Suite("The gate before the log")
struct GateTests {
  private let key = HostedCluster.key

  @Test("Until the confirmation no database or table changes")
  func unconfirmed() throws {
    let cluster = try HostedCluster()
    try cluster.beginRestore(cluster.state)
    let changes: [Command] = [
      .dropTable(key.table), .dropKeeping(.table(key.table)), .purge(.table(key.table)),
      .renameTable(key.table, to: "u"), .splitShard(key), .dropDatabase(1),
      .deleteMetadataPrefix([1], in: 1),
      .deleteMetadata([1], in: 1), .createTable(CreateTableRequest(name: "u", database: 1)),
      .createDatabase(.init(name: "shop", owner: "bo"), createdAt: .epoch),
    ]
    for change in changes { #expect(try cluster.refusal(of: change) == "ZA018", "\(change)") }
    #expect(try cluster.refusal(of: .check(.metadata([1], hasIndex: 0)), changes[0]) == "ZA018")
    _ = try cluster.ask(.confirmRestore(force: false, by: nil))
    for change in changes { #expect(try cluster.refusal(of: change) == nil, "\(change)") }
  }

  @Test("The steps of a recovery pass, as do a program's start and a repeated write")
  func passing() throws {
    let cluster = try HostedCluster()
    let once = Command.applyOnce(key: [1], fingerprint: 1)
    let rename = Command.renameTable(key.table, to: "u")
    try cluster.apply(once, rename)
    try cluster.beginRestore(cluster.state)
    let harmless: [Command] = [
      .raiseFeatureLevel(to: .newest), .markNode("d", live: false), .barNode("d"), .openSession,
      .bootstrapDefault(owner: "ada"), .createTable(CreateTableRequest(name: "u", database: 1)),
    ]
    for command in harmless { #expect(try cluster.refusal(of: command) == nil, "\(command)") }
    #expect(try cluster.refusal(of: once, rename) == nil)
  }

  @Test("A restored catalog whose hosts are all removed has no gate, and can be confirmed")
  func withoutHosts() throws {
    let cluster = try HostedCluster()
    try cluster.apply(.dropTable(key.table))
    cluster.hosts = [:]
    try cluster.beginRestore(cluster.state)
    for node in cluster.state.nodes() { try cluster.apply(.removeNode(node.id)) }
    #expect(try cluster.refusal(of: .renameDatabase(1, to: "x")) == nil)
    _ = try cluster.ask(.confirmRestore(force: false, by: nil))
    #expect(!cluster.state.awaitsConfirmation)
  }

  @Test("A node with an orphan is removed only if the loss is accepted")
  func orphan() throws {
    let cluster = try HostedCluster()
    let backup = cluster.state
    cluster.write(20, to: key, on: "a")
    cluster.hosts["a"] = nil
    try cluster.restore(backup, force: true)
    try cluster.start("a")
    try cluster.pass(.seconds(5))
    #expect(try cluster.refusal(of: .removeNode("a")) == "ZA140")
    #expect(try cluster.refusal(of: .removeNode("d")) == nil)
    var accepted = CommandBatch(.removeNode("a"))
    accepted.acceptsLoss = true
    _ = try cluster.ask(.vet(accepted))
  }

  @Test("A rebuild must not take the last quorum, unless it is forced")
  func rebuild() throws {
    let cluster = try HostedCluster()
    let rebuilds = cluster.voters.map { Command.rebuildCopy(key, on: $0) }
    #expect(try cluster.refusal(of: rebuilds[1]) == nil)
    #expect(try cluster.refusal(of: rebuilds[1], rebuilds[2]) == "ZA023")
    cluster.engine = { node, outcome in if node == "c" { outcome = .failed("it is broken") } }
    try cluster.pass(.seconds(10))
    #expect(try cluster.refusal(of: rebuilds[1]) == "ZA023")
    #expect(try cluster.refusal(of: .rebuildCopy(key, on: "b", force: true)) == nil)
    #expect(try cluster.refusal(of: rebuilds[2]) == nil)
  }
}
