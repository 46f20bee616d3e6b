import AionModel
import AionRaftTranscript
import Foundation
import TestSupport
import Testing

@Suite("Transcripts of elections")
struct LeadershipTranscriptTests {
  static func files() throws -> [URL] {
    try TranscriptFiles.files(at: [Checkout.root.appending(path: "fixtures/leadership").path])
  }

  @Test("Each transcript prints what it expects", arguments: try files())
  func replays(file: URL) throws {
    var transcript = try Transcript(parsing: String(contentsOf: file, encoding: .utf8))
    let player = try TranscriptPlayer()
    for case (let place, .block(var block)) in transcript.parts.enumerated() {
      let printed = try player.run(block.command)
      guard printed != block.expected else { continue }
      let diff = UnifiedDiff(from: block.expected, to: printed).text(firstLine: block.line + 2)
      Issue.record("\(file.lastPathComponent):\(block.line) \(block.command)\n\(diff)")
      block.expected = printed
      transcript.parts[place] = .block(block)
    }
    guard ProcessInfo.processInfo.environment["AION_REWRITE"] != nil else { return }
    try transcript.text.write(to: file, atomically: true, encoding: .utf8)
  }
}
