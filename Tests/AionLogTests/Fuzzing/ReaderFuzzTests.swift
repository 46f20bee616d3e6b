import Foundation
import Testing

/// Random changes to the inputs of `fixtures/fuzz`. To try them for an hour of processor time, and
/// keep an input for each new outcome:
///
///     AION_REWRITE=1 AION_FUZZ_MINUTES=60 \
///       tools/test optimized only AionLogTests --filter ReaderFuzzTests
@Suite("Readers on bytes that nobody wrote")
struct ReaderFuzzTests {
  /// After so many seeds, the inputs found so far are changed, too.
  private static let round: UInt64 = 100_000

  @Test("A reader makes of each known input what it did", arguments: FuzzedReader.allCases)
  func corpus(reader: FuzzedReader) throws {
    let corpus = try FuzzCorpus(of: reader)
    #expect(!corpus.inputs.isEmpty)
    for (outcome, bytes) in corpus.inputs { #expect(try reader.outcome(of: bytes) == outcome) }
  }

  @Test("A state is refused if its counter would give the default database's id again")
  func counterBelowDefault() throws {
    // Counters with 0 as the last id of a database, and a database with this id.
    let outcome = try FuzzedReader.state.outcome(of: [0x0A, 2, 0x18, 0, 0x12, 0])
    #expect(outcome.hasPrefix("valueOutOfRange"))
  }

  @Test("No input traps a reader or keeps it for ever", arguments: FuzzedReader.allCases)
  func changes(reader: FuzzedReader) throws {
    var corpus = try FuzzCorpus(of: reader)
    let time = FuzzTime()
    let seeds = time?.seeds ?? FuzzSeeds.range(usually: 4_000)
    var start = seeds.lowerBound
    while start < seeds.upperBound, time?.isOver != true {
      let end = min(start + Self.round, seeds.upperBound)
      let inputs = corpus.ordered
      // After a trap, nothing else tells the seed.
      if seeds.upperBound - seeds.lowerBound > Self.round {
        print("\(reader): seeds \(start)-\(end)")
      }
      for seed in start..<end {
        var bytes = FuzzedBytes(seed: seed)
        let input = bytes.input(from: inputs, isFile: reader.isFile)
        do { corpus.add(input, try reader.outcome(of: input)) } catch {
          Issue.record("seed \(seed): \(error); \(Data(input).base64EncodedString())")
        }
      }
      start = end
      if FuzzCorpus.isWriting { try corpus.save() }
    }
  }
}
