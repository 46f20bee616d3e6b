import AionCatalog
public import AionModel

extension KeyspaceProtocol where Value == Int {
  func addition(
    of amount: Int, to key: KeyArgument, atLeast least: Int?, atMost most: Int?, ttl: Duration?
  ) throws(ClusterError) -> Command {
    let key = storedKey(key)
    try key.check(as: "key")
    return .addToMetadata(
      key.bytes, amount: amount, in: key.database, atLeast: least, atMost: most,
      expiry: try KeyExpiry(after: ttl))
  }
}

extension KeyExpiry {
  init?(after ttl: Duration?) throws(ClusterError) {
    guard let ttl else { return nil }
    self = .after(ttl)
    try checkTTL()
  }
}

extension Refusals {
  /// A pattern for `boundPassed` of one counter, for a transaction that adds to several.
  ///
  ///     do { … } catch Refusals.boundPassed(at: customer, in: orders) { … }
  public static func boundPassed<Space: KeyspaceProtocol>(
    at key: Space.KeyArgument, in keyspace: Space
  ) -> NamedRefusal<String> where Space.Value == Int {
    // The text is stored in sessions, so it never changes.
    let beginning = "\(keyspace.storedKey(key).words) would become "
    return NamedRefusal(boundPassed.sqlState, beginning: beginning) { $0 }
  }
}
