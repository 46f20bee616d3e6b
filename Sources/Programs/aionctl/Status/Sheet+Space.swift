import AionModel
import AionRPC

extension RemoteControlPlane {
  /// Empty if the leader does not say. A list is of use without the sizes, too.
  func space() async -> SpaceReport { (try? await askLeader(SpaceRequest())) ?? SpaceReport() }
}

extension Sheet {
  /// - Parameter nodes: One for each row.
  mutating func add(_ space: SpaceReport, of nodes: [NodeID]) {
    guard !space.disks.isEmpty else { return }
    let disks = nodes.map { space.disks[$0] }
    if !space.nodes.isEmpty { add(column: "size", nodes.map { Cell(space.nodes[$0]) }) }
    add(column: "capacity", disks.map { Cell($0?.capacity) })
    add(column: "free", disks.map { Cell($0?.free) })
    add(column: "percent", disks.map { $0.map { .number(UInt64($0.percentUsed)) } ?? .none })
  }

  mutating func addSizesOfTables(_ space: SpaceReport) {
    guard !space.tables.isEmpty, let place = columns.firstIndex(of: "table") else { return }
    let sizes = Dictionary(uniqueKeysWithValues: space.tables.map { ("\($0.key)", $0.value) })
    add(
      column: "size",
      rows.map { if case .text(let key) = $0[place] { Cell(sizes[key]) } else { .none } })
  }
}
