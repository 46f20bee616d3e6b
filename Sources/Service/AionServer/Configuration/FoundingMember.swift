public import AionModel
import AionNode
public import AionRPC
import AionText

/// One founding member of a group: `name=host:port`.
public struct FoundingMember: Hashable, Sendable, CustomStringConvertible {
  public var name: NodeID
  public var address: Address

  public init(name: NodeID, address: Address) {
    self.name = name
    self.address = address
  }

  public var description: String { "\(name)=\(address)" }

  /// Reads `a=host:port,b=host:port,…`.
  ///
  /// - Throws: `ServerFault.configuration`, which names the part that is wrong.
  public static func list(_ text: String) throws(ServerFault) -> [FoundingMember] {
    var members: [FoundingMember] = []
    let parts = text.listItems
    for part in parts.isEmpty ? [text] : parts {
      let pair = part.split(separator: "=", maxSplits: 1)
      guard pair.count == 2, let name = try? NodeID(String(pair[0])),
        let address = Address(String(pair[1])), address.port > 0
      else {
        throw .configuration("initial cluster: '\(part)' is not name=host:port")
      }
      guard !members.contains(where: { $0.name == name }) else {
        throw .configuration("initial cluster: \(name) is named twice")
      }
      members.append(FoundingMember(name: name, address: address))
    }
    return members
  }
}

extension [FoundingMember] {
  /// Sorted by name. This order is the same on every member.
  private var inOrder: [FoundingMember] { sorted { $0.name.name < $1.name.name } }

  /// The founders with their IDs.
  func identities() -> [PeerIdentity] {
    GroupFlags(.founding(self)).founders.map { founder in
      PeerIdentity(
        replica: founder.replica, name: founder.name,
        address: founder.address.map(\.description) ?? "")
    }
  }

  /// The cluster ID, which every founder computes without asking the others: a hash (FNV-1a, 128
  /// bits) of the names and addresses. A different list gives a different cluster.
  func cluster() -> ClusterID {
    let text = inOrder.map(\.description).joined(separator: ",")
    var hash: UInt128 = 0x6c62_272e_07bb_0142_62b8_2175_6295_c58d
    for byte in text.utf8 {
      hash ^= UInt128(byte)
      hash &*= UInt128(1) << 88 | 0x13b
    }
    return ClusterID(hash)
  }
}
