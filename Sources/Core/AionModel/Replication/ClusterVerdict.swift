/// Whether members, nodes and shards need an operator. The leader decides it for every door.
package struct ClusterVerdict: Hashable, Sendable {
  /// The worst first. Programs read the names.
  package enum Level: String, CaseIterable, Sendable, Codable {
    /// The control plane or a shard takes no writes.
    case critical
    case warning
    case well

    package var headline: String {
      switch self {
      case .critical: "Something needs you now"
      case .warning: "Working, with warnings"
      case .well: "All is well"
      }
    }
  }

  /// Something that is wrong.
  package struct Finding: Hashable, Sendable {
    package enum Subject: Hashable, Sendable {
      case members, restore, other
      case node(NodeID)
      case shards(ShardCondition.Cause)
    }

    package var level: Level
    package var subject: Subject
    package var text: String

    package init(_ text: String, about subject: Subject = .other, _ level: Level = .warning) {
      self.level = level
      self.subject = subject
      self.text = text
    }
  }

  /// The worst first.
  package let findings: [Finding]

  package init(_ findings: [Finding]) {
    self.findings = Level.allCases.flatMap { level in findings.filter { $0.level == level } }
  }

  package var level: Level { findings.first?.level ?? .well }
}

extension ClusterVerdict.Finding: Codable {
  package init(from decoder: any Decoder) throws { self.init(try String(from: decoder)) }
  package func encode(to encoder: any Encoder) throws { try text.encode(to: encoder) }
}

extension ShardCondition.State {
  package var level: ClusterVerdict.Level {
    switch self {
    case .unavailable: .critical
    case .degraded: .warning
    case .changing, .serving: .well
    }
  }
}
