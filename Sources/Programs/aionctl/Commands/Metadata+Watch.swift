import AionInspection
import AionModel
import AionOutput
import AionPlane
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
        one is lost. Without --list it exits with 1 if it has missed changes.

        With --list, the first change puts all present entries. After missed changes it lists \
        again, and prints the differences as one change. So the lines always lead to the present. \
        Above 4 MiB it keeps the entries in a temporary file.
        """)

    @Argument(help: "Only keys that begin with this.") var prefix = ""
    @Option(help: "The first index. (default: the next change)") var from: UInt64?
    @Flag(help: "Begin with the present entries, and go on after missed changes.") var list = false
    @Option(help: "End after this many changes. (default: never)") var limit: UInt32?
    @OptionGroup var place: Place
    @OptionGroup var connection: Connection

    func validate() throws {
      if list, from != nil {
        throw ValidationError("--list begins at the present; leave out --from")
      }
    }

    func run() async throws {
      let prefix = try [UInt8](argument: prefix)
      try await connection.run { plane in
        let database = try await place.id(on: plane)
        if list {
          return try await follow(MetadataKey(database: database, bytes: prefix), on: plane)
        }
        // Also with --from, because the watch itself would wait for a wrong address for ever.
        let now = try await plane.answer(to: .versions).index
        let start = from.map { LogIndex(max($0, 1)) } ?? now.next
        let changes = plane.metadataChanges(prefix: prefix, in: database, from: start)
        do {
          for try await change in changes.prefix(limit.map { Int($0) } ?? .max) {
            write(changeAt: change.index) { change.edits.forEach($0) }
          }
        } catch let error as ClusterError {
          guard case .compacted(let asked, let oldest) = error else { throw error }
          guard oldest > asked else {
            throw ClusterError.other(
              sqlState: error.sqlState,
              message: "the cluster was bootstrapped again or rolled back; list the prefix again, "
                + "as watch --list does by itself")
          }
          throw ClusterError.other(
            sqlState: error.sqlState,
            message: "the changed keys at index \(asked) are not kept; watch with --list, which "
              + "begins with the present entries, and lists again when it has missed changes")
        }
      }
    }

    private func follow(_ prefix: MetadataKey, on plane: RemoteControlPlane) async throws {
      var follower = MetadataFollower(of: MetadataQuery(prefix: prefix), on: plane)
      var keys = SpooledKeys()
      for number in 0..<(limit.map { Int($0) } ?? .max) {
        switch try await follower.next(listingInto: SpooledKeys.self) {
        case .edits(let edits, let index):
          write(changeAt: index) { edits.forEach($0) }
          try keys.apply(edits, at: index)
        case .all(let listed):
          if number > 0 { Message.print("aionctl: changes were missed; listed again") }
          try write(changeAt: follower.reached ?? .zero) { try listed.forEachEdit(since: keys, $0) }
          keys = listed
        }
      }
    }

    /// Prints one change in pieces, because a listing may have millions of edits.
    private func write(
      changeAt index: LogIndex, edits: ((MetadataChange.Edit) -> Void) throws -> Void
    ) rethrows {
      let isJSON = connection.printing.format == .json
      var text = isJSON ? Array(#"{"index":\#(index.rawValue),"edits":["#.utf8) : []
      var isFirst = true
      try edits { edit in
        if isJSON, !exchange(&isFirst, with: false) { text.append(UInt8(ascii: ",")) }
        text += isJSON ? "\(json(of: edit))".utf8 : "\(index)  \(words(for: edit))\n".utf8
        if text.count >= 1 << 16 { StandardOutput.write(exchange(&text, with: [])) }
      }
      StandardOutput.write(isJSON ? text + "]}\n".utf8 : text)
    }

    private func words(for edit: MetadataChange.Edit) -> String {
      edit.value.map { "put  \(edit.key.escaped)  \($0.escaped)" } ?? "delete  \(edit.key.escaped)"
    }

    private func json(of edit: MetadataChange.Edit) -> JSONValue {
      JSONValue(fields: [
        "key": .text(edit.key.escaped), "value": edit.value.map { .text($0.escaped) },
        "text": .plainText(edit.value), "base64": .base64(edit.value),
      ])
    }
  }
}
