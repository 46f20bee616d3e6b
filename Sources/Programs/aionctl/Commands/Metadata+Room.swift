import AionCatalog
import AionModel
import AionOutput
import AionRPC
import AionText
import ArgumentParser

extension Metadata {
  struct Room: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "room",
      abstract: "Show how much all metadata takes and may take, or set the latter.",
      discussion: """
        An entry takes its key, its value, and 128 bytes. KEPT are the keys of dropped \
        databases, which may take as much again. Setting the room needs the role admin. A member \
        whose memory or disk is too small for it warns here, and in aionctl status.
        """)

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
    @OptionGroup var fencing: Fencing
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.show(in: size == nil ? nil : fencing.cluster()) { plane in
        if let size {
          try await fencing.run(on: plane) { try await plane.setMetadataRoom(size) }
          await printWarnings(on: plane)
        }
        let usage = try await plane.ask(
          MetadataUsageQuery(prefix: MetadataKey(database: .cluster, bytes: [])))
        return Sheet(
          columns: ["used", "room", "kept"],
          rows: [[.size(usage.length), .size(usage.room), .size(usage.keptLength)]])
      }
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
