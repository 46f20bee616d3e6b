import AionOutput
import AionRPC
import StoreEngine
import StoreRig
import StoreService

/// Carries out the commands of standard input.
struct StoreConsole {
  static let help = """
      put KEY VALUE | get KEY | add KEY NUMBER
      kill NODE | restart NODE | drain NODE
      split SHARD | shards | quit
    """

  let store: StoreCluster

  func run() async {
    StandardOutput.print(Self.help)
    guard let client = try? await store.client() else { return }
    for await line in inputLines() {
      let words = line.filter { $0 != "\r" }.split(maxSplits: 2, whereSeparator: \.isWhitespace)
        .map(String.init)
      if words == ["quit"] { return }
      guard let verb = words.first?.lowercased() else { continue }
      do {
        StandardOutput.print(try await answer(to: verb, Array(words.dropFirst()), by: client))
      } catch is StoreClient.OutcomeUnknown {
        StandardError.print("sharded-store: the write may have taken effect; read the row")
      } catch {
        StandardError.print("sharded-store: \(error)")
      }
    }
  }

  private func answer(
    to verb: String, _ words: [String], by client: StoreClient
  ) async throws -> String {
    var operation: RowOperation?
    switch (verb, words.count) {
    case ("get", 1): operation = .get(words[0])
    case ("put", 2): operation = .put(words[0], words[1])
    case ("add", 2):
      guard let amount = Int64(words[1]) else { throw StoreFailure("add takes a whole number") }
      operation = .add(words[0], amount)
    case ("kill", 1): try await store.kill(node(words[0]))
    case ("restart", 1): try await store.restart(node(words[0]))
    case ("drain", 1): try await store.drain(node(words[0]))
    case ("split", 1):
      guard !store.isForeign else { throw StoreFailure("these nodes do not split") }
      guard let number = UInt32(words[0]) else {
        throw StoreFailure("split takes a shard's number")
      }
      try await store.plane.complete(
        .split(at: nil), of: ShardKey(table: store.table, shard: ShardID(number)))
    case ("shards", 0):
      try await store.catalog.synchronize()
      return store.shards.map { shard in
        "\(shard.key.shard): "
          + shard.placements.map { "\($0.node):\($0.role)" }.joined(separator: " ")
      }.joined(separator: "\n")
    default: throw StoreFailure("the commands are\n\(Self.help)")
    }
    guard let operation else { return "done" }
    return try await client.perform(operation)?.shown ?? "(no row)"
  }

  private func node(_ name: String) throws -> NodeID {
    guard let node = store.names.first(where: { $0.name == name }) else {
      throw StoreFailure("the nodes are n1 to n\(store.names.count)")
    }
    return node
  }
}
