import AionModel
import AionText

extension ValueForm<[NodeAttributeConstraint]> {
  static var constraints: ValueForm {
    ValueForm(
      allowed: "key=value, separated by commas, such as disk=ssd,region=eu", brief: "key=value, …"
    ) { text throws(ValueComplaint) in
      var constraints: [NodeAttributeConstraint] = []
      // No attribute of a node can have a semicolon in its value, so here it separates, too.
      for item in text.listItems.flatMap({ $0.isEmpty ? [$0] : $0.items(separatedBy: ";") }) {
        let constraint = try NodeAttributeConstraint(parsing: item)
        if !constraints.contains(constraint) { constraints.append(constraint) }
      }
      return constraints
    } written: {
      $0.map(\.description).joined(separator: ",")
    }
  }
}

extension ValueForm<[String]> {
  static var attributeNames: ValueForm {
    let limit = PlacementLimits.spreadAttributes
    let allowed = "up to \(limit) attribute names, separated by commas, such as region,zone"
    return ValueForm(allowed: allowed, brief: "name, …") { text throws(ValueComplaint) in
      var names: [String] = []
      for name in text.listItems {
        guard !name.isEmpty else { throw ValueComplaint("a name is empty") }
        guard !name.contains(where: { "=:;".contains($0) }) else {
          throw ValueComplaint("\"\(name)\" is no name")
        }
        if !names.contains(name) { names.append(name) }
      }
      guard names.count <= limit else { throw ValueComplaint("these are \(names.count)") }
      return names
    } written: {
      $0.joined(separator: ",")
    }
  }
}

extension ValueForm<[NodeID: [NodeAttributeConstraint]]> {
  static var nodeAttributes: ValueForm {
    let allowed = "node:key=value;key=value, separated by commas, such as node-a:region=eu;zone=a"
    return ValueForm(allowed: allowed, brief: "node:key=value;…, …") {
      text throws(ValueComplaint) in
      var attributes: [NodeID: [NodeAttributeConstraint]] = [:]
      for item in text.listItems {
        try parseNode(item, into: &attributes)
      }
      return attributes
    } written: { attributes in
      attributes.sorted { $0.key < $1.key }
        .map { "\($0.key):\($0.value.map(\.description).joined(separator: ";"))" }
        .joined(separator: ",")
    }
  }

  /// A node's name may contain colons (`host:7000`); an attribute's name may not.
  private static func parseNode(
    _ item: String, into attributes: inout [NodeID: [NodeAttributeConstraint]]
  ) throws(ValueComplaint) {
    let head = item.prefix { $0 != "=" }
    guard let colon = head.lastIndex(of: ":") else {
      throw ValueComplaint("\"\(item)\" names no node before a colon")
    }
    let node: NodeID
    do throws(ClusterError) {
      node = try NodeID(String(item[..<colon]).trimmed)
    } catch {
      throw ValueComplaint("\(error)")
    }
    var constraints = attributes[node] ?? []
    for part in String(item[item.index(after: colon)...]).items(separatedBy: ";") {
      let constraint = try NodeAttributeConstraint(parsing: part)
      if constraints.contains(constraint) { continue }
      if let other = constraints.first(where: { $0.key == constraint.key }) {
        throw ValueComplaint("\(node) has both \(other) and \(constraint)")
      }
      constraints.append(constraint)
    }
    attributes[node] = constraints
  }
}

extension NodeAttributeConstraint {
  fileprivate init(parsing text: String) throws(ValueComplaint) {
    let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    let sides = parts.map { String($0).trimmed }
    guard sides.count == 2, sides.allSatisfy({ !$0.isEmpty }),
      !sides[0].contains(where: { ":;".contains($0) })
    else { throw ValueComplaint("\"\(text)\" is not key=value") }
    self.init(key: sides[0], value: sides[1])
  }
}

extension ValueForm<Int> {
  /// The number of voters of a shard.
  static var replicationFactor: ValueForm {
    .number(1...PlacementLimits.placementsPerShard) {
      $0 == 0 ? "it counts all voters of a shard, the leader included" : nil
    }
  }
}
