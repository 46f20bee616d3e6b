import AionModel

/// One read or write of a call. `PlainKeys` says what it means, and `KeyStep+Running` makes it
/// with the shipped code.
enum KeyStep: Sendable {
  case get(String)
  case getMany([String])
  case list(Bounds, isReversed: Bool, limit: Int)
  case count(Bounds)
  case put(String, serial: Int, ttl: Duration?)
  case add(Int, to: String)
  case delete(String)
  case deleteAll(Bounds)

  /// Both are exclusive.
  struct Bounds: Sendable {
    var after: String?
    var before: String?

    var keys: [String] {
      KeyStep.keys.filter { key in after.map { $0 < key } != false && key < before ?? "~" }
    }
  }

  static let keyspace = Keyspace<Int>("k/")
  /// Few, so that the clients meet. They are in ascending order.
  static let keys = ["a", "b", "c"].flatMap { folder in (0..<3).map { "k/\(folder)/\($0)" } }
  /// The bounds of every addition.
  static let sums = -3...3

  /// The keys that it may change.
  var written: [String] {
    switch self {
    case .get, .getMany, .list, .count: []
    case .put(let key, _, _), .add(_, let key), .delete(let key): [key]
    case .deleteAll(let bounds): bounds.keys
    }
  }

  /// The value of a put. It depends on all that the call has read, so a commit on outdated reads
  /// shows in the store, also if its caller never gets an answer.
  static func value(serial: Int, after answers: [[String]]) -> Int {
    1_000 * serial + answers.joined().joined().utf8.reduce(0) { (31 * $0 + Int($1)) % 997 }
  }

  static func words(_ key: String, _ value: Int?) -> String {
    "\(key)=\(value.map(String.init) ?? "nil")"
  }
}

// MARK: - Drawing

extension KeyStep {
  /// - Parameter keys: Those to choose from, in ascending order.
  init(among keys: [String], by scheduler: TaskScheduler) {
    let key = scheduler.one(of: keys)
    let other = scheduler.one(of: keys)
    let bounds = Bounds(
      after: Self.keys.last { $0 < min(key, other) } ?? "k/a/",
      before: Self.keys.first { $0 > max(key, other) })
    switch scheduler.number(in: 0...19) {
    case 0...3: self = .get(key)
    case 4: self = .getMany([key, other])
    case 5...8:
      let limit = scheduler.one(of: [1, 2, .max, .max])
      self = .list(bounds, isReversed: scheduler.happens(percent: 30), limit: limit)
    case 9: self = .count(bounds)
    case 10...14:
      let ttl = scheduler.happens(percent: 40) ? scheduler.time(milliseconds: 100...900) : nil
      self = .put(key, serial: scheduler.steps, ttl: ttl)
    case 15...17: self = .add(scheduler.one(of: [-2, -1, 1, 2]), to: key)
    case 18: self = .delete(key)
    default: self = .deleteAll(bounds)
    }
  }
}
