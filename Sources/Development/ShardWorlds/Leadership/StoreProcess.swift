import AionCatalog
import AionLeadership
import AionModel
import AionSimulation
import StoreEngine

final class StoreDisk {
  var id: DiskID
  var records: [DiskRecord] = []
  /// What the records amount to, while no process runs on it.
  var store: StoreNode?
  /// With reported leadership, in place of the records.
  var groups: [ShardKey: RaftCopy] = [:]

  /// Nil while its host is a basic one.
  var inventory: Inventory?
  /// The copies that have vanished or are damaged, until the host has them dropped.
  var spoiled: [ShardKey: CopyLoss] = [:]
  /// Whether an operator has removed its node from the cluster.
  var wasRemoved = false
  var everVanished: Set<ShardKey> = []
  private(set) var vanished: [(shard: ShardKey, copy: ShardCopy)] = []
  /// The table of each copy.
  var tables: [ShardKey: TableIdentity] = [:]
  /// Whether its host knows no timelines and no stamps.
  var lacksStamps = false
  /// The catalog of the last answer before its inventory was saved.
  var actedOn: ClusterSnapshot?
  /// The leader of this term has heard a later stamp than this old copy has.
  var isKnownAsOldInTerm: UInt64?
  /// The replicas that had entries when their copies vanished.
  private(set) var forgetful: [ShardKey: (replica: ShardReplica, position: ReplicaPosition)] = [:]
  private var tablesCreated: [ShardKey: LogIndex] = [:]

  init(_ id: DiskID) { self.id = id }

  /// A copy of the disk as it is now.
  func image(with store: StoreNode?) -> StoreDisk {
    let image = StoreDisk(id)
    image.records = records
    image.store = store
    image.inventory = inventory
    image.spoiled = spoiled
    image.everVanished = everVanished
    image.forgetful = forgetful
    image.tables = tables
    image.lacksStamps = lacksStamps
    image.actedOn = actedOn
    return image
  }

  /// A basic host keeps a copy for any assignment whose table is not newer.
  func adapt(forBasicHost answer: inout HostAnswer) {
    answer.mark = nil
    for (place, own) in answer.assignments.enumerated() {
      let isKept = tables[own.shard] != nil && own.tableCreated < tablesCreated[own.shard] ?? .zero
      if own.tableCreated > .zero, !isKept { tablesCreated[own.shard] = own.tableCreated }
      answer.assignments[place].tableCreated = tablesCreated[own.shard] ?? .zero
    }
  }

  /// Deletes a copy while no process runs.
  func lose(_ key: ShardKey, assignedAs replica: ShardReplica?) {
    if let replica, let position = store?.copy(of: key)?.last, position > .zero {
      forgetful[key] = (replica, position)
    }
    if let copy = store?.copy(of: key) { vanished.append((key, copy)) }
    records.append(.drop(key))
    store?.drop(key)
    everVanished.insert(key)
  }

  func hasLost(_ key: ShardKey) -> Bool {
    spoiled[key] != nil || inventory?.entries[key]?.state == .lost
  }
}

/// One run of a node: a host and its engine.
final class StoreProcess {
  let node: NodeID
  let address: String
  let disk: StoreDisk
  let drift: Int
  var host: HostCore
  var store: StoreNode
  var isRunning = true
  var pausedUntil = Moment.start
  /// Until then the calls of its engine wait.
  var hungUntil = Moment.start
  var wake: Moment?
  /// The copies whose positions its engine does not know yet.
  var opening: Set<ShardKey>
  /// Until then a new copy takes no entries.
  var copyEnds: [ShardKey: Moment] = [:]
  /// Until then its engine throws, or declines to lead.
  var trouble: (until: Moment, throws: Bool)?
  /// Until then its engine declines to lead, although it works.
  var objectsUntil = Moment.start
  /// The position at which each assignment was taken.
  var taken: [ShardKey: ReplicaPosition] = [:]
  var assigned: [ShardKey: ShardAssignment] = [:]
  /// The last assignment under which it has led each shard.
  var led: [ShardKey: ShardAssignment] = [:]
  /// The catalog of the last answer that its host has taken.
  var actedOn: ClusterSnapshot?
  var waiting: [UInt64: (shard: ShardKey, done: (RowReply, ShardAssignment?) -> Void)] = [:]
  /// With recorded leadership, in place of the host.
  var agent = (lease: AgentLease(), version: LogIndex.zero)

  init(
    _ hello: HostRequest, disk: StoreDisk, drift: Int, keptEntries: UInt64,
    opening: Set<ShardKey> = []
  ) {
    self.opening = opening
    node = hello.node
    address = hello.heartbeat.rpcEndpoint
    self.disk = disk
    self.drift = drift
    actedOn = disk.actedOn
    store = StoreNode(records: disk.records, keptEntries: keptEntries)
    host = HostCore(
      hello, holding: store.storedReplicas(opening: opening) + disk.storedGroups,
      inventory: disk.inventory ?? Inventory())
    host.keepsItsListTrue = disk.inventory != nil
  }
}

extension StoreNode {
  func storedReplicas(opening: Set<ShardKey>) -> [StoredReplica] {
    storedReplicas().map { opening.contains($0.shard) ? StoredReplica(opening: $0.shard) : $0 }
  }
}

extension HostAnswer {
  /// Without the fields that basic hosts, and those without stamps, skip.
  var ofSimpleHost: HostAnswer {
    var answer = self
    answer.mark?.point = nil
    answer.mark?.family = nil
    answer.stops = nil
    answer.featureLevel = .first
    return answer
  }
}

extension HostRequest {
  /// Without a mark and a stored inventory, the shipped host behaves as a basic one.
  var ofBasicHost: HostRequest {
    var request = self
    request.inventory = nil
    for place in reports.indices {
      request.reports[place].stall = nil
      request.reports[place].behind = []
    }
    request.stored = stored?.map {
      HeldCopy(shard: $0.shard, position: $0.position, start: $0.start)
    }
    return request
  }
}
