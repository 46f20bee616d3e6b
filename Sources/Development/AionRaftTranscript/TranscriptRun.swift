/// The result of running one transcript.
public struct TranscriptRun: Sendable {
  /// The results of all blocks, in order.
  public var blocks: [BlockResult]
  /// The transcript with the actual output in place of the expected one.
  public var rewritten: Transcript

  /// The expected and the actual output of a block.
  public struct BlockResult: Sendable {
    public var block: Transcript.Block
    public var expected: [String]
    public var printed: [String]

    public var isPassed: Bool { expected == printed }
  }

  public var failures: [BlockResult] { blocks.filter { !$0.isPassed } }
  public var isPassed: Bool { failures.isEmpty }
}

extension Transcript {
  /// Runs every block in order, on one group.
  public func run() -> TranscriptRun {
    var group = Group()
    var run = TranscriptRun(blocks: [], rewritten: self)
    for (place, part) in parts.enumerated() {
      guard case .block(var block) = part else { continue }
      let printed = Transcript.comparable(group.run(block))
      let result = TranscriptRun.BlockResult(
        block: block, expected: Transcript.comparable(block.expected), printed: printed)
      run.blocks.append(result)
      if !result.isPassed || block.expected.isEmpty {
        block.expected = printed
        run.rewritten.parts[place] = .block(block)
      }
    }
    return run
  }

  /// The output as it is compared: without log lines and without blanks at the end of a line. An
  /// empty output becomes `ok`.
  static func comparable(_ lines: [String]) -> [String] {
    let levels: Set = ["DEBUG", "INFO", "WARN", "ERROR", "FATAL"]
    let kept = lines.filter { line in
      let first = line.split(separator: " ", maxSplits: 1).first
      return !levels.contains(first.map(String.init) ?? "")
    }
    return kept.isEmpty ? ["ok"] : kept.map(\.withoutBlanksAtEnd)
  }
}
