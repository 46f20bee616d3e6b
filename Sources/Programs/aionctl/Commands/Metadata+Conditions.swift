import AionCatalog
import AionModel
import ArgumentParser

extension Metadata {
  /// Conditions on other keys of the same database.
  struct Conditions: ParsableArguments {
    @Option(
      name: .customLong("if"),
      help: .init(
        "Only if this key has this index; 0 if it must not exist.", valueName: "key=index"))
    var keys: [String] = []
    @Option(
      name: .customLong("if-prefix"),
      help: .init(
        "Only if this prefix has so many keys, and this highest index if one is given.",
        valueName: "prefix=count,index"))
    var prefixes: [String] = []
    @Option(
      name: .customLong("if-range"),
      help: .init(
        "The same for the keys from one through another. In them, write .. as .\\x2e.",
        valueName: "first..last=count,index"))
    var ranges: [String] = []

    func validate() throws { _ = try conditions(in: .cluster) }

    func batch(of command: Command, in database: DatabaseID) throws -> CommandBatch {
      CommandBatch(try conditions(in: database).map { .check($0) } + [command])
    }

    private func conditions(in database: DatabaseID) throws -> [StateCondition] {
      let ofKeys = try keys.map { text -> StateCondition in
        let (key, numbers) = try Self.parse(text, numbers: 1...1, example: "--if job/owner=42")
        return .metadata(try [UInt8](argument: key), in: database, hasIndex: LogIndex(numbers[0]))
      }
      let ofPrefixes = try prefixes.map { text -> StateCondition in
        let (key, numbers) = try Self.parse(text, numbers: 1...2, example: "--if-prefix job/=3,42")
        let (prefix, count) = (try [UInt8](argument: key), Int(clamping: numbers[0]))
        return numbers.count == 1
          ? .metadataRange(prefix: prefix, in: database, hasCount: count)
          : .metadata(
            prefix: prefix, in: database, hasCount: count, highestIndex: LogIndex(numbers[1]))
      }
      let ofRanges = try ranges.map { try Self.condition(onRange: $0, in: database) }
      return ofKeys + ofPrefixes + ofRanges
    }

    private static func condition(
      onRange text: String, in database: DatabaseID
    ) throws -> StateCondition {
      let example = "--if-range job/..job/17=3,42"
      let (range, numbers) = try parse(text, numbers: 1...2, example: example)
      let ends = try range.split(separator: "..", omittingEmptySubsequences: false)
        .map { try [UInt8](argument: String($0)) }
      // A range without keys would always hold.
      guard ends.count == 2, !ends[1].isEmpty, !ends[1].lexicographicallyPrecedes(ends[0]) else {
        throw ValidationError("'\(text.shown)' has no range; write it as \(example)")
      }
      return .metadataRange(
        from: ends[0], before: ends[1] + [0], in: database, hasCount: Int(clamping: numbers[0]),
        highestIndex: numbers.count == 2 ? LogIndex(numbers[1]) : nil)
    }

    private static func parse(
      _ text: String, numbers counts: ClosedRange<Int>, example: String
    ) throws -> (String, [UInt64]) {
      // The key may have equals signs, too.
      let sign = text.lastIndex(of: "=") ?? text.endIndex
      let parts = text[sign...].dropFirst().split(separator: ",")
      let numbers = parts.compactMap { UInt64($0) }
      // "3," has lost its index, as with an empty variable, and must not become a weaker condition.
      guard counts.contains(parts.count), numbers.count == parts.count,
        numbers.count == counts.upperBound || !text[sign...].contains(",")
      else { throw ValidationError("'\(text.shown)' is no condition; write it as \(example)") }
      return (String(text[..<sign]), numbers)
    }
  }
}
