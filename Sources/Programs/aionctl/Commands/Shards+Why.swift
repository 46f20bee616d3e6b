import AionCatalog
import AionModel
import AionOutput
import AionRPC
import ArgumentParser

extension Shards {
  struct Why: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "why",
      abstract: "Show who changed a shard, when and why.",
      discussion: """
        A server keeps a limited number of changes; the index of the first one is printed to \
        standard error. Older ones are in the log: aionlog history DIR shard \
        DATABASE/RELATION/NUMBER.
        """)

    @Argument(help: "The shard, database/relation/number.") var shard: ShardName
    @OptionGroup var connection: Connection

    func run() async throws {
      var (start, isUnknown) = (LogIndex(1), false)
      try await connection.show { plane in
        var filter = try await ChangeFilter(shard: shard, on: plane)
        var found: [(change: Change, key: ShardKey)] = []
        let now = try await plane.answer(to: .versions).index
        start = try await plane.forEachKeptChange(through: now) { change in
          if filter.accepts(change), let key = filter.shard(in: change) {
            found.append((change, key))
          }
        }
        try filter.requireKnownShard()
        isUnknown = found.isEmpty
        var sheet = Sheet("index", "time", "author", "cause", "change")
        for (change, key) in found {
          let origin = change.batch.origin
          let commands = change.commands(concerning: key)
          sheet.add(
            .number(change.index.rawValue),
            change.proposedAt == .epoch ? .none : .text("\(change.proposedAt)"),
            Sheet.Cell(origin?.author), Sheet.Cell(origin?.cause(of: key)),
            .text(commands.map(\.description).joined(separator: "; ") + change.refusal))
        }
        return sheet
      }
      if isUnknown { StandardError.print("aionctl: no change of this shard is known here") }
      Changes.sayOldest(start)
    }
  }
}

extension Change {
  fileprivate var refusal: String {
    if case .failure(let error) = outcome { " (refused: \(error.message))" } else { "" }
  }
}
