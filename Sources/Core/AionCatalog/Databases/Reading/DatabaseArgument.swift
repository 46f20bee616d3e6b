package import AionModel

/// A database as people write it on a command line: `shop`, `3`, `id:3` or `name:3`.
///
/// A database may be named after its customer's number, which is then the id of another customer's
/// database. So a bare number is accepted only while it can mean just one of them.
package struct DatabaseArgument: Hashable, Sendable {
  /// Nil if the text can only be a name.
  package let id: DatabaseID?
  /// Nil if the text can only be an id.
  package let name: String?

  package init(_ text: some StringProtocol) {
    if text.hasPrefix("id:"), let number = UInt32(text.dropFirst("id:".count)) {
      id = DatabaseID(number)
      name = nil
    } else if text.hasPrefix("name:") {
      id = nil
      name = String(text.dropFirst("name:".count))
    } else {
      id = UInt32(text).map { DatabaseID($0) }
      name = String(text)
    }
  }

  /// The databases that are meant, in order. An id is returned even if no database has it.
  ///
  /// - Parameters:
  ///   - named: The databases that have the name.
  ///   - isIDUsed: Whether anything has the id.
  /// - Throws: `Refusals.invalidArgument` if the number is one database's id and another's name.
  package func choose(
    named: some Sequence<DatabaseID>, isIDUsed: Bool
  ) throws(ClusterError) -> [DatabaseID] {
    let named = Set(named).sorted()
    guard let id else { return named }
    guard let other = named.first(where: { $0 != id }) else { return [id] }
    guard isIDUsed else { return named }
    throw Refusals.invalidArgument(
      "\(id) is the id of one database and the name of another, which has the id \(other); write "
        + "id:\(id) or name:\(name ?? "")")
  }

  /// As `choose(named:isIDUsed:)`, among the databases of these states.
  package func choose(in states: [ClusterSnapshot]) throws(ClusterError) -> [DatabaseID] {
    try choose(
      named: states.compactMap { name.flatMap($0.database(named:))?.id },
      isIDUsed: states.contains { id.flatMap($0.database) != nil })
  }
}
