import AionCatalog
package import AionModel

extension ClusterError {
  /// The endings of refusals that name a command of `aionctl`, and those that name a function.
  private static let endings: KeyValuePairs<String, String> = [
    "aionctl tables list shows those that do": "tables(in:) lists those that do",
    "aionctl policies list shows those that do": "policies() lists those that do",
    "aionctl tables dropped lists those": "keptDrops() lists those",
    "aionctl tables show has that": "shards(of:) has that",
    "(aionctl txns)": "(snapshot().transactions() lists them)",
    "(aionctl nodes list)": "(nodes() lists them)",
    "use aionctl databases undrop": "use undrop(_:as:)",
    "use changeShard, or aionctl shards lead, place or split": "use changeShard(_:to:)",
    "once every member runs this release, raise it with aionctl upgrade --apply":
      "DurableConfiguration.maximumFeatureLevel does not allow more",
  ]

  /// The same refusal, with advice for a program that has no server. The state machine's own texts
  /// cannot change, because sessions store them in the replicated state.
  @inline(never)
  package var forEmbedder: ClusterError {
    guard case .other(let sqlState, let message) = self else { return self }
    if isOfFullRoom || isOfTooManyRows { return withAdvice }
    if let (old, new) = Self.endings.first(where: { message.hasSuffix($0.key) }) {
      return .other(sqlState: sqlState, message: message.dropLast(old.count) + new)
    }
    // The remaining advice is about hosts, which only a server talks to.
    guard let semicolon = message.lastIndex(of: ";"),
      ["see aionctl shards", "wait with aionctl nodes"].contains(where: {
        message[semicolon...].contains($0)
      })
    else { return self }
    return .other(
      sqlState: sqlState,
      message: message[...semicolon] + " that needs the hosts, so use MemberServer.start(_:logger:)"
    )
  }
}
