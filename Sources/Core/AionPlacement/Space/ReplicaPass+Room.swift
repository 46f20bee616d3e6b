import AionModel

extension ReplicaPass {
  /// The best of the available nodes that has room for a copy. A shard that lacks voters goes above
  /// the fill mark only where no other node is as far from its voters.
  mutating func chooseWithRoom(for size: ByteCount?, isUrgent: Bool) -> NodeChooser.Choice? {
    guard !space.isEmpty else { return chooser.choose() }
    let roomy = choose(for: size, upToRepairMark: false)
    guard isUrgent, roomy?.conflicts != 0, let tight = choose(for: size, upToRepairMark: true)
    else { return roomy }
    return tight.conflicts < roomy?.conflicts ?? .max ? tight : roomy
  }

  /// A node whose room is only taken by copies under way is waited for. So those copies never send
  /// a replica to a node that is closer to the other voters.
  private mutating func choose(for size: ByteCount?, upToRepairMark: Bool) -> NodeChooser.Choice? {
    guard space.mayHaveRoom(for: size, isUrgent: upToRepairMark) else { return nil }
    var passed: [Int] = []
    var awaited = NodeChooser.Conflicts.max
    defer { for node in passed { offer(node) } }
    while let choice = chooser.choose(), choice.conflicts <= awaited {
      switch space.room(for: size, on: choice.node, isUrgent: upToRepairMark) {
      case .free: return choice
      case .taken: awaited = choice.conflicts
      case .lacking: break
      }
      chooser.withdraw(choice.node)
      passed.append(choice.node)
    }
    return nil
  }

  /// Whether nodes could take another replica of the shard, and none of them has room for it.
  func lacksRoom(for shard: Int, isUrgent: Bool) -> Bool {
    guard !space.isEmpty else { return false }
    let size = size(of: shard)
    let takers = (0..<nodes.registeredCount).lazy.filter { node in
      table.nodes.isCandidate(node) && !table[shard].contains { $0.node == node }
    }
    guard space.mayHaveRoom(for: size, isUrgent: isUrgent) else { return !takers.isEmpty }
    return !takers.isEmpty
      && takers.allSatisfy { space.room(for: size, on: $0, isUrgent: isUrgent) == .lacking }
  }

  /// Nil unless the cause is about bytes.
  func spaceCause(of cause: RepairCause) -> SpaceCause? {
    guard case .unevenLoad = cause, let node = node(of: cause) else { return nil }
    if space.isAbove(space.marks.fill, node), let percent = space.percentUsed(on: node) {
      return .full(percent: percent)
    }
    return space.isWeighted ? .heavy : nil
  }
}

/// Why a replica leaves a node whose number of replicas does not explain it.
enum SpaceCause: Hashable, Sendable, Codable {
  case full(percent: Int)
  case heavy

  func text(on node: NodeID) -> String {
    switch self {
    case .full(let percent): "\(node) is \(percent) % full"
    case .heavy: "\(node) has more bytes than others, for its capacity"
    }
  }
}

extension RepairCause {
  /// Whether the shard lacks a voter, as opposed to one that works and is to move.
  var isUrgent: Bool {
    switch self {
    case .missingVoter, .downVoter: true
    case .drainingVoter, .drainingLearner, .unevenLoad, .narrowSpread: false
    }
  }
}
