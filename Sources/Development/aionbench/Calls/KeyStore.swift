import Foundation

/// One side of `aionbench calls`: a store of records by name. Its writes are durable, and its
/// listings are in the order of the names.
protocol KeyStore: Sendable {
  var title: String { get }

  func get(_ name: String) async throws -> CallRecord?
  /// Reads the keys from one state: embedded one by one in a transaction, served in one request.
  func getTogether(_ names: [String]) async throws -> [CallRecord?]
  func names(after name: String, limit: Int) async throws -> [String]
  func entries(after name: String, limit: Int) async throws -> [CallRecord.Entry]
  func count(before name: String) async throws -> Int
  /// Decodes every entry, without holding them all in memory.
  func tallyAll() async throws -> RecordTally

  func put(_ record: CallRecord, at name: String) async throws
  /// Writes all entries in one transaction.
  func put(_ entries: [CallRecord.Entry]) async throws
  /// Reads a record and writes it with the next version, in one transaction.
  func raiseVersion(of name: String) async throws
  func delete(_ name: String) async throws
  func deleteAll() async throws

  /// Moves the log into the store's main file, so that no background work slows a measurement.
  func compact() async throws
  /// Closes the store and opens it again.
  func reopen() async throws -> OpeningCost
  func close() async
}

/// The value of each key. The names in its JSON are short, so that it can be as small as 20 bytes.
struct CallRecord: Codable {
  typealias Entry = (key: String, value: CallRecord)

  static let prefix = "record/"
  /// The bytes of `{"c":0,"t":"","v":0}`.
  static let smallestSize = 20

  /// Writes JSON as the library does.
  static let encoder: JSONEncoder = {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    return encoder
  }()
  static let decoder = JSONDecoder()

  /// One digit that follows from the key, by which a read is checked.
  var checksum: Int
  var text: String
  var version = 0

  private enum CodingKeys: String, CodingKey {
    case checksum = "c"
    case text = "t"
    case version = "v"
  }

  func json() throws -> Data { try Self.encoder.encode(self) }
}

/// What a listing of all records has seen.
struct RecordTally: Equatable {
  private var count = 0
  private var nameBytes = 0
  private var checksums = 0

  mutating func add(nameLength: Int, checksum: Int) {
    count += 1
    nameBytes += nameLength
    checksums += checksum
  }
}

/// What it takes to open a store.
struct OpeningCost: Codable {
  let seconds: Double
  /// What the keys occupy: in memory if the store keeps them there, or else in its file. For a
  /// server, it is the resident memory.
  let bytes: Int
}
