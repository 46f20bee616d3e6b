import AionCatalog
import AionModel
import AionOutput
import AionRPC
import AionText
import ArgumentParser

extension Metadata {
  struct Watch: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "watch",
      abstract: "Print the changes of the keys under a prefix, as they are made.",
      discussion: """
        A line has the index, put or delete, the key, and the value. In JSON a line has all edits \
        of one change, and a deleted key has no value. The watch goes on at another member when \
        one is lost. It exits with 1 if it has missed changes; list the prefix again then.
        """)

    @Argument(help: "Only keys that begin with this.") var prefix = ""
    @Option(help: "The first index. (default: the next change)") var from: UInt64?
    @Option(help: "End after this many changes. (default: never)") var limit: UInt32?
    @OptionGroup var place: Place
    @OptionGroup var connection: Connection

    func run() async throws {
      let prefix = try [UInt8](argument: prefix)
      try await connection.run { plane in
        let database = try await place.id(on: plane)
        // Also with --from, because the watch itself would wait for a wrong address for ever.
        let now = try await plane.answer(to: .versions).index
        let start = from.map { LogIndex(max($0, 1)) } ?? now.next
        let changes = plane.metadataChanges(prefix: prefix, in: database, from: start)
        do {
          for try await change in changes.prefix(limit.map { Int($0) } ?? .max) {
            StandardOutput.write(Array(text(of: change).utf8))
          }
        } catch let error as ClusterError {
          guard case .compacted(let asked, let oldest) = error else { throw error }
          guard oldest > asked else {
            throw ClusterError.other(
              sqlState: error.sqlState,
              message: "the cluster was bootstrapped again or rolled back; list the prefix again, "
                + "and watch it from there")
          }
          throw ClusterError.other(
            sqlState: error.sqlState,
            message: "the changed keys at index \(asked) are not kept; list the prefix again, and "
              + "watch it with --from \(oldest)")
        }
      }
    }

    private func text(of change: MetadataChange) -> String {
      switch connection.printing.format {
      case .table:
        return change.edits.map { edit in
          let key = edit.key.escaped
          let words = edit.value.map { "put  \(key)  \($0.escaped)" } ?? "delete  \(key)"
          return "\(change.index)  \(words)\n"
        }.joined()
      case .json:
        let edits = change.edits.map { edit in
          JSONValue(fields: [
            "key": .text(edit.key.escaped), "value": edit.value.map { .text($0.escaped) },
            "text": .plainText(edit.value), "base64": .base64(edit.value),
          ])
        }
        let line = JSONValue(fields: [
          "index": .unsigned(change.index.rawValue), "edits": .list(edits),
        ])
        return "\(line)\n"
      }
    }
  }
}
