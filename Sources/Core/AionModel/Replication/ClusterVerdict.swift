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
    /// Whether it explains the problems of shards, as a zone that is down does.
    package var isCause = false

    package init(_ text: String, about subject: Subject = .other, _ level: Level = .warning) {
      self.level = level
      self.subject = subject
      self.text = text
    }

    package var asCause: Finding {
      var cause = self
      cause.isCause = true
      return cause
    }

    fileprivate var rank: Int {
      switch level {
      case .critical: if case .shards = subject { 2 } else { 0 }
      case .warning: isCause ? 1 : 3
      case .well: 4
      }
    }
  }

  /// The worst first, but the counts of shards after their causes.
  package let findings: [Finding]

  package init(_ findings: [Finding]) {
    self.findings = findings.sorted { $0.rank < $1.rank }
  }

  package var level: Level {
    Level.allCases.first { level in findings.contains { $0.level == level } } ?? .well
  }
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
