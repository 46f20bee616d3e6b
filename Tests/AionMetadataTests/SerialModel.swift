import AionServer

/// Random steps of a transaction on `numbers`, and what they do to a dictionary.
enum SerialModel {
  typealias Values = [String: Int]

  struct Bounds {
    let after: String?
    let before: String?

    func keys(of model: Values) -> [String] {
      model.keys.filter { key in after.map { key > $0 } ?? true && before.map { key < $0 } ?? true }
        .sorted()
    }
  }

  enum Step {
    case get(String)
    case whole
    case list(Bounds, reversed: Bool, limit: Int, hasValues: Bool)
    case count(Bounds)
    case put(String, Int)
    case delete(String)
    case deleteAll(String)
    case many([String])
    case add(String, Int)
    case deleteRange(Bounds)

    static let keys = ["a", "aa", "ab", "b", "ba", "bb", "c", "ca", "d"]

    init(isWrite: Bool, _ random: inout SplitMix64) {
      func below(_ end: Int) -> Int { .random(in: 0..<end, using: &random) }
      func key() -> String { Self.keys[below(Self.keys.count)] }
      let bounds = Bounds(after: below(2) == 0 ? nil : key(), before: below(2) == 0 ? nil : key())
      self =
        switch isWrite ? below(12) - 4 : 8 + below(11) {
        case -4 ..< -1: .add(key(), below(20) - 10)
        case -1: .deleteRange(bounds)
        case 18: .many([key(), key(), key()])
        case 0..<5: .put(key(), below(1_000))
        case 5, 6: .delete(key())
        case 7: .deleteAll(key())
        case 8: .get(key())
        case 9: .whole
        case 10..<13: .count(bounds)
        default: .list(bounds, reversed: below(2) == 0, limit: below(4), hasValues: below(3) > 0)
        }
    }

    func run(in edit: AtomicEdit) async throws -> String {
      switch self {
      case .get(let key): return try await edit.get(key, from: numbers).map(String.init) ?? "nil"
      case .whole: return try words(await edit.list(numbers))
      case .list(let own, let reversed, let limit, true):
        return try words(
          await edit.list(
            numbers, after: own.after, before: own.before, reversed: reversed, limit: limit))
      case .list(let own, let reversed, let limit, false):
        return try await edit.keys(
          numbers, after: own.after, before: own.before, reversed: reversed, limit: limit
        ).joined(separator: " ")
      case .count(let own):
        return "\(try await edit.count(numbers, after: own.after, before: own.before))"
      case .put(let key, let value): try edit.put(value, at: key, in: numbers)
      case .delete(let key): try edit.delete(key, from: numbers)
      case .deleteAll(let prefix):
        try edit.deleteAll(from: Keyspace<Int>(startingWith: "n/" + prefix))
      case .many(let keys): return "\(try await edit.get(keys, from: numbers))"
      case .add(let key, let amount): try edit.add(amount, to: key, in: numbers)
      case .deleteRange(let own):
        try edit.apply(numbers.range(after: own.after, before: own.before).deletion)
      }
      return ""
    }

    func run(in model: inout Values) -> String {
      switch self {
      case .get(let key): return model[key].map(String.init) ?? "nil"
      case .whole: return words(model.sorted { $0.key < $1.key })
      case .list(let own, let reversed, let limit, let hasValues):
        let keys = (reversed ? own.keys(of: model).reversed() : own.keys(of: model)).prefix(limit)
        return hasValues ? words(keys.map { ($0, model[$0] ?? 0) }) : keys.joined(separator: " ")
      case .count(let own): return "\(own.keys(of: model).count)"
      case .put(let key, let value): model[key] = value
      case .delete(let key): model[key] = nil
      case .deleteAll(let prefix): model = model.filter { !$0.key.hasPrefix(prefix) }
      case .many(let keys): return "\(keys.map { model[$0] })"
      case .add(let key, let amount): model[key, default: 0] += amount
      case .deleteRange(let own): for key in own.keys(of: model) { model[key] = nil }
      }
      return ""
    }

    /// The keys whose values it returns.
    func keysRead(in model: Values) -> [String] {
      switch self {
      case .get(let key): [key]
      case .many(let keys): keys
      case .whole: Array(model.keys)
      case .list(let own, let reversed, let limit, true):
        Array((reversed ? own.keys(of: model).reversed() : own.keys(of: model)).prefix(limit))
      case .list, .count, .put, .delete, .deleteAll, .add, .deleteRange: []
      }
    }

    /// A rival takes no turn, as one in another process.
    var command: Command? {
      func stored(_ key: String) -> [UInt8] { Array("n/\(key)".utf8) }
      return switch self {
      case .get, .whole, .list, .count, .many: nil
      case .add(let key, let amount): .addToMetadata(stored(key), amount: amount)
      case .deleteRange(let own):
        .deleteMetadataRange(
          from: stored(own.after ?? "") + [0], before: stored(own.before ?? "z"))
      case .put(let key, let value): .putMetadata(stored(key), value: Array("\(value)".utf8))
      case .delete(let key): .deleteMetadata(stored(key))
      case .deleteAll(let prefix): .deleteMetadataPrefix(stored(prefix))
      }
    }
  }
}
