import AionModel
import AionOutput
import AionPlane
import AionRPC
import AionText
import ArgumentParser

extension Metadata {
  struct Room: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "room",
      abstract: "Show how much of the quota for keys and values is used, or set the quota.",
      discussion: """
        An entry counts with its key, its value, and 128 bytes. ROOM is the quota. KEPT is the \
        size of the keys of dropped databases, which may take as much again. Setting the quota \
        needs the role admin. A member whose memory or disk is too small for it warns here, and in \
        aionctl status.
        """, aliases: ["quota", "usage"])

    private static let form = ValueForm<ByteCount>.byteCount(.zero...Limits.largestMetadataRoom)

    @Argument(
      help: "The new room, such as 512MiB; 2GiB at most.",
      transform: { text in
        guard let room = try? form.parse(text) else {
          throw ValidationError("write \(form.allowed)")
        }
        return room
      })
    var size: ByteCount?
    @OptionGroup var writing: Writing
    @OptionGroup var store: KeyStore

    func run() async throws {
      let query = MetadataUsageQuery(prefix: MetadataKey(database: .cluster, bytes: []))
      let usage: MetadataUsageQuery.Answer
      if let size {
        usage = try await store.write(writing) { plane in
          try await plane.setMetadataRoom(size)
          return try await plane.ask(query)
        }
        if store.directory == nil { try await store.connection.run { await printWarnings(on: $0) } }
      } else {
        usage = try await store.read { try await $0.ask(query) }
      }
      store.printing.print(
        Sheet(
          columns: ["used", "room", "kept"],
          rows: [[.size(usage.length), .size(usage.room), .size(usage.keptLength)]]))
    }

    private func printWarnings(on plane: RemoteControlPlane) async {
      let members = try? await plane.status().members
      let addresses = members?.compactMap { Address($0.peer.address) } ?? []
      for case .success(let status) in await plane.statuses(
        at: plane.isRelayed ? plane.addresses : addresses)
      {
        for warning in status.accessWarnings where warning.contains("for metadata") {
          Message.print("aionctl: warning: \(status.replica.name.shown): \(warning.shown)")
        }
      }
    }
  }
}
