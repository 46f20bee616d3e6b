import AionModel
import AionRPC
import ArgumentParser

/// The names that a shell completes.
extension CompletionKind {
  static var contexts: CompletionKind { .custom { _, _, _ in (try? ContextFile().names) ?? [] } }
  static var nodes: CompletionKind { asking { try await $0.nodes().map(\.id.name) } }
  static var tables: CompletionKind { asking { await TableNames(on: $0).all.values.sorted() } }

  /// Asks the group that the command line names so far. A person waits, so errors give no names.
  private static func asking(
    _ names: @escaping @Sendable (RemoteControlPlane) async throws -> [String]
  ) -> CompletionKind {
    .custom { (words: [String], _: Int, start: String) async -> [String] in
      let options = LeadingOptions.picked(from: words) + ["--timeout", "2"]
      let all = try? await Connection.parse(options).run {
        (try? await names($0.reading(.local(atLeast: .zero)))) ?? []
      }
      // A shell would run what some characters enclose.
      return (all ?? []).filter { name in
        name.hasPrefix(start)
          && name.allSatisfy { $0.isLetter || $0.isNumber || "._-".contains($0) }
      }
    }
  }
}

extension TableName {
  static var defaultCompletionKind: CompletionKind { .tables }
}

extension ShardName {
  static var defaultCompletionKind: CompletionKind { .tables }
}
