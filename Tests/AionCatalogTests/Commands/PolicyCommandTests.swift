import AionCatalog
import AionModel
import Testing

@Suite("Commands on policies, attributes of nodes and maintenance")
struct PolicyCommandTests {
  var machine: Machine

  init() throws { machine = try .shop(with: .createTable("orders")) }

  @Test("A policy is replaced under any case of its name, keeps its spelling, and moves no version")
  mutating func set() throws {
    #expect(try machine.bumps(of: .setPolicy(PlacementPolicy(name: "Near"))) == .state)
    #expect(try machine.bumps(of: .setPolicy(PlacementPolicy(name: "NEAR"))) == .nothing)
    #expect(try machine.bumps(of: .setPolicy(PlacementPolicy(name: "near", voters: 32))) == .state)
    #expect(machine.snapshot.policies() == [PlacementPolicy(name: "Near", voters: 32)])
  }

  @Test("The nearest policy holds, and one in use cannot be dropped")
  mutating func attach() throws {
    let targets: [PolicyTarget] = [.cluster, .database(2), .table(.orders)]
    for (place, target) in targets.enumerated() {
      try machine.apply(.setPolicy(PlacementPolicy(name: "p\(place)")))
      #expect(try machine.bumps(of: .attachPolicy("P\(place)", to: target)) == .state)
      #expect(try machine.bumps(of: .attachPolicy("p\(place)", to: target)) == .nothing)
    }
    #expect(machine.snapshot.table(.orders)?.version == 2)
    for (place, target) in targets.enumerated().reversed() {
      let name = "p\(place)"
      #expect(machine.snapshot.policy(of: .table(.orders))?.name == name)
      #expect(
        machine.refusal(of: .dropPolicy(name: name)) == Refusals.policyInUse((name, target, 0)))
      #expect(
        try machine.bumps(of: .attachPolicy(nil, to: target), .dropPolicy(name: name)) == .state)
    }
    #expect(machine.snapshot.policy(of: .table(.orders)) == nil)
  }

  @Test("Attaching a policy does not hide another change of its batch from the catalog version")
  mutating func attachInBatch() throws {
    let bumps = try machine.bumps(
      of: .renameTable(.orders, to: "t"), .setPolicy(PlacementPolicy(name: "p")),
      .attachPolicy("p", to: .table(.orders)))
    #expect(bumps == [.catalog, .state])
  }

  @Test("Attributes are merged, outlast a new registration, and go with their node")
  mutating func attributes() throws {
    let (zone, disk) = (attribute("zone", "a"), attribute("disk", "ssd"))
    #expect(machine.refusal(of: .setNodeAttributes("d", to: [zone])) == .unknownNode("d"))
    try machine.apply(.upsertNode("d"), .setNodeAttributes("d", to: [attribute("zone", "b")]))
    #expect(try machine.bumps(of: .setNodeAttributes("d", to: [zone, disk])) == .state)
    #expect(try machine.bumps(of: .setNodeAttributes("d", to: [zone], removing: ["x"])) == .nothing)
    try machine.apply(.upsertNode("d", live: false))
    #expect(machine.snapshot.attributes(of: "d") == [disk, zone])
    try machine.apply(.setNodeAttributes("d", to: [], removing: ["disk"]))
    #expect(machine.snapshot.attributes(of: "d") == [zone])
    try machine.apply(.removeNode("d"), .upsertNode("d"))
    #expect(machine.snapshot.attributes(of: "d").isEmpty)
  }

  @Test("A node has at most 32 attributes, and none that a list of them could not show")
  mutating func attributesRefused() throws {
    for text in ["", "a b", "a,b", "a=b", "a\n"] {
      for wrong in [attribute(text, "v"), attribute("k", text)] {
        #expect(machine.words(refusing: .setNodeAttributes("a", to: [wrong])).hasPrefix("ZA003"))
      }
    }
    try machine.apply(.setNodeAttributes("a", to: (0..<32).map { attribute("k\($0)", "v") }))
    let more = [attribute("zone", "a")]
    #expect(machine.words(refusing: .setNodeAttributes("a", to: more)).hasPrefix("ZA004"))
    try machine.apply(.setNodeAttributes("a", to: more, removing: ["k0"]))
  }

  @Test("A pause of maintenance is in the state, and moves no version")
  mutating func pause() throws {
    #expect(try machine.bumps(of: .setMaintenancePaused(false)) == .nothing)
    #expect(try machine.bumps(of: .setMaintenancePaused(true)) == .state)
    try machine.apply(.createTable("items"))
    #expect(machine.snapshot.isMaintenancePaused)
  }
}

private func attribute(_ key: String, _ value: String) -> NodeAttributeConstraint {
  NodeAttributeConstraint(key: key, value: value)
}

extension CommandRow {
  static let policies: [CommandRow] = [
    CommandRow(weight: 35) {
      .setPolicy(
        PlacementPolicy(
          name: $0.policyName(), voters: $0.oneIn(8) ? 33 * $0.small(2) : 3,
          requiredAttributes: $0.attributes(), spreadAttributes: $0.attributeKeys(),
          leasePreferences: $0.attributes()))
    }
    .sample(
      .setPolicy(
        PlacementPolicy(
          name: "near", requiredAttributes: [attribute("disk", "ssd")],
          spreadAttributes: ["region", "zone"], leasePreferences: [attribute("zone", "z1")])),
      #"set policy "near", 3 voters, on disk=ssd, spread over region,zone, leaders on zone=z1"#,
      #"{"kind":"setPolicy","name":"near","voters":3,"requiredAttributes":["disk=ssd"],"#
        + #""spreadAttributes":["region","zone"],"leasePreferences":["zone=z1"]}"#),
    CommandRow(weight: 15) { .dropPolicy(name: $0.policyName()) }
      .sample(
        .dropPolicy(name: "near"), #"drop policy "near""#, #"{"kind":"dropPolicy","name":"near"}"#),
    CommandRow(weight: 45) {
      let targets: [PolicyTarget] = [
        .cluster, .database($0.existingDatabase()), .table($0.table()),
      ]
      return .attachPolicy($0.oneIn(3) ? nil : $0.policyName(), to: targets[$0.small(3)])
    }
    .sample(
      .attachPolicy(nil, to: .cluster), "detach the policy of the cluster",
      #"{"kind":"attachPolicy"}"#
    )
    .sample(
      .attachPolicy("near", to: .database(2)), #"attach policy "near" to database 2"#,
      #"{"kind":"attachPolicy","policy":"near","database":2}"#
    )
    .sample(
      .attachPolicy("near", to: .table(TableKey(database: 2, relation: 0))),
      #"attach policy "near" to table 2/0"#,
      #"{"kind":"attachPolicy","policy":"near","database":2,"table":"2/0"}"#),
    CommandRow(weight: 30) {
      .setNodeAttributes($0.nodeID(), to: $0.attributes(), removing: $0.attributeKeys())
    }
    .sample(
      .setNodeAttributes("a", to: [attribute("zone", "z1")], removing: ["disk"]),
      "set the attributes of node a: zone=z1, removing disk",
      #"{"kind":"setNodeAttributes","node":"a","to":["zone=z1"],"removing":["disk"]}"#),
    CommandRow(weight: 8) { .setMaintenancePaused($0.oneIn(2)) }
      .sample(
        .setMaintenancePaused(true), "pause maintenance",
        #"{"kind":"setMaintenancePaused","to":true}"#
      )
      .sample(
        .setMaintenancePaused(false), "resume maintenance",
        #"{"kind":"setMaintenancePaused","to":false}"#),
  ]
}
