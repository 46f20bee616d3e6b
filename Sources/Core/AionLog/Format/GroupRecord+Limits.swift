package import AionModel

// The limits keep the file `group` below the 64 KiB that every release reads, and the introduction
// of a member within one hello.

extension GroupRecord {
  /// The most members of a group, learners included.
  package static let maximumMembers = 64
}

extension GroupRecord.Contact {
  /// The longest name in the DNS, and a port.
  private static let addressLimit = ByteCount(261)

  /// Checks a member before it is proposed.
  ///
  /// - Throws: `invalidName` for the name; `other` for the number and the address.
  package func check() throws(ClusterError) {
    // The numbers of later members must fit above it.
    guard (1...UInt64(Int64.max)).contains(replica.rawValue) else {
      throw .other(
        sqlState: "22003",  // numeric_value_out_of_range
        message: "the number of a member is between 1 and \(Int64.max), not \(replica)")
    }
    try NameRule.node.check(name)
    try Self.check(address: address)
  }

  /// - Throws: `other` if the address is too long, or has characters that no address has.
  package static func check(address: String) throws(ClusterError) {
    let length = address.utf8.count
    guard length <= addressLimit.bytes else {
      throw .other(
        sqlState: "42622",  // name_too_long
        message: "the address of a member has at most \(addressLimit.bytes) bytes, not \(length)")
    }
    guard address.utf8.allSatisfy({ $0 > 0x20 && $0 != 0x7F }) else {
      throw .other(
        sqlState: "42602",  // invalid_name
        message: "the address of a member is host:port, without blanks or control characters")
    }
  }

  /// The contact with the beginning of a name that is too long, and without such an address.
  package var shortened: Self {
    let limit = Limits.nodeIDLength
    // The ellipsis takes three bytes.
    return Self(
      replica, name: name.utf8.count > limit.bytes ? name.cut(to: limit - ByteCount(3)) : name,
      address: address.utf8.count > Self.addressLimit.bytes ? "" : address)
  }
}
