import AionModel
import AionOutput
import AionRPC

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// The cluster that a context has met. It is kept in a file beside the contexts, because earlier
/// releases refuse unknown keys there. A file that cannot be read or written is done without.
struct ContextMemory {
  private struct Entry: Codable, Equatable {
    /// The servers of the context. The entry does not hold for others.
    var servers: [String]
    var cluster: String
    var members: [String]
  }

  let context: String
  private let servers: [String]
  private let path: String
  /// The entry at the start of this program.
  private var entry: Entry?

  init(of context: String, in file: ContextFile, servers: [Address]) {
    self.context = context
    self.servers = servers.map(\.description).sorted()
    path = file.path + ".clusters"
    entry = entries[context]
  }

  /// The cluster, and the addresses of its members; nil if none is remembered.
  var known: (cluster: ClusterID, members: [Address])? {
    guard let entry, entry.servers == servers,
      let cluster = UInt128(entry.cluster, radix: 16)
    else { return nil }
    return (ClusterID(cluster), entry.members.compactMap { Address($0) })
  }

  func remember(_ cluster: ClusterID, members: [Address]) {
    // A program that has run for long must not undo what a later one has done.
    guard entries[context] == entry else { return }
    // A call meets only some of the members.
    let earlier = known.flatMap { $0.cluster == cluster ? $0.members : nil } ?? []
    let all = (earlier.filter { !members.contains($0) } + members).suffix(16)
    set(Entry(servers: servers, cluster: "\(cluster)", members: all.map(\.description).sorted()))
  }

  func forget() { set(nil) }

  private var entries: [String: Entry] {
    guard let text = try? Data(contentsOf: URL(filePath: path)) else { return [:] }
    return (try? JSONDecoder().decode([String: Entry].self, from: text)) ?? [:]
  }

  private func set(_ entry: Entry?) {
    var entries = entries
    guard entries[context] != entry else { return }
    entries[context] = entry
    guard let text = try? entries.jsonText(isIndented: true) else { return }
    try? NamedFile.write(Array("\(text)\n".utf8), to: path)
  }
}
