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
        "Only if this prefix has so many keys, with this highest index.",
        valueName: "prefix=count,index"))
    var prefixes: [String] = []

    func validate() throws { _ = try conditions(in: .cluster) }

    func batch(of command: Command, in database: DatabaseID) throws -> CommandBatch {
      CommandBatch(try conditions(in: database).map { .check($0) } + [command])
    }

    private func conditions(in database: DatabaseID) throws -> [StateCondition] {
      let ofKeys = try keys.map { text -> StateCondition in
        let (key, numbers) = try Self.parse(text, numbers: 1, example: "--if job/owner=42")
        return .metadata(key, in: database, hasIndex: LogIndex(numbers[0]))
      }
      let ofPrefixes = try prefixes.map { text -> StateCondition in
        let (prefix, numbers) = try Self.parse(text, numbers: 2, example: "--if-prefix job/=3,42")
        return .metadata(
          prefix: prefix, in: database, hasCount: Int(clamping: numbers[0]),
          highestIndex: LogIndex(numbers[1]))
      }
      return ofKeys + ofPrefixes
    }

    private static func parse(
      _ text: String, numbers count: Int, example: String
    ) throws -> ([UInt8], [UInt64]) {
      // The key may have equals signs, too.
      let sign = text.lastIndex(of: "=") ?? text.endIndex
      let parts = text[sign...].dropFirst().split(separator: ",")
      let numbers = parts.compactMap { UInt64($0) }
      guard parts.count == count, numbers.count == count else {
        throw ValidationError("'\(text.shown)' is no condition; write it as \(example)")
      }
      return (try [UInt8](argument: String(text[..<sign])), numbers)
    }
  }
}
