import AionModel
import AionPlane
import AionRPC
import AionWire
import Foundation
import StockTools
import TestSupport
import Testing

/// A fixture has a paragraph for each sample: its bytes in base64, and what protoc reads in them.
/// `AION_REWRITE=1` writes a fixture that is missing, and never one anew.
@Suite("Released messages keep their bytes", .needs("protoc"))
struct FrozenMessageTests {
  private let ttl: TimeToLive

  init() throws { ttl = try #require(TimeToLive(.seconds(4))) }

  @Test("A host's requests are those of release 0.9.0")
  func hostRequests() throws {
    try check(HostSamples.requests(ttl: ttl), as: "Operation", in: "host-requests")
  }

  @Test("The answers to a host are those of release 0.9.0")
  func hostAnswers() throws {
    let answers = HostSamples.answers
    let frozen = try check(bytes: answers.flatMap(\.pages), as: "HostPage", in: "host-answers")
    for (answer, page) in zip(answers, frozen) {
      var read = HostAnswer(answer.heartbeat)
      try read.read(page: page)
      #expect(read == answer)
    }
  }

  @Test("The requests to the elector are those of release 0.9.0")
  func electorRequests() throws {
    let samples = HostSamples.electorRequests(ttl: ttl)
    let frozen = try check(
      bytes: samples.map { $0.encoded() }, as: "Operation", in: "elector-requests")
    for (sample, bytes) in zip(samples, frozen) {
      #expect(Request(bytes, timeout: .zero).further.map { "\($0)" } == "\(sample)")
    }
  }

  @Test("The elector's answers are those of release 0.9.0")
  func electorAnswers() throws {
    let pages = HostSamples.electorAnswers
    let frozen = try check(bytes: pages.map(\.written), as: "ElectorAnswer", in: "elector-answers")
    #expect(pages.map(\.again) == frozen)
  }

  @Test("The checked reads, watches and reviews are those of release 0.9.0")
  func laterRequests() throws {
    let key = MetadataKey(database: 2, bytes: [3])
    var read = CheckedRead()
    read.conditions = [.metadata([4], hasIndex: 5)]
    read.checkedAt = 6
    read.steps = [.dropRole(name: "anna")]
    // The frozen subject has an expected count and index, which members ignore.
    let frozen = ExtendedRead(read: read) { writer in
      writer.message(4) { condition in
        condition.message(2) { prefix in
          prefix.varint(1, key.database.rawValue)
          prefix.bytes(2, key.bytes)
          prefix.alwaysVarint(3, 8)
          prefix.sint(4, 7)
        }
      }
      writer.bytes(5, [9])
    }
    let filters: [ChangeFilter] = [.table(TableKey(database: 10, relation: 11)), .node("a")]
    let samples = [
      QueryRequest(frozen, .local(atLeast: 12)).encoded(),
      QueryRequest(MetadataQuery(key: key), .linearizable).encoded(),
      WatchRequest(.entries(prefix: [13], 14), from: 15).encoded(),
      WatchRequest(.batches(filters), from: 16).encoded(),
      ReviewRequest(of: read.steps).encoded(), MemberFactsRequest().encoded(),
      StrayNote(of: "b").encoded(),
    ]
    _ = try check(bytes: samples, as: "Operation", in: "checked-reads")
  }

  @Test("The queries of ranges are those of release 0.9.0")
  func rangeQueries() throws {
    let range = MetadataRange(in: 2, from: [3], before: [4])
    var listing = RangeQuery(range, isReversed: true, limit: 5, omitsValues: true)
    var read = CheckedRead()
    read.conditions = [6, nil].map { StateCondition(.range(range, count: 7, highest: $0)) }
    read.checkedAt = 8
    read.subject = .listing(listing)
    read.pin = StatePin(ticket: 9, index: nil)
    // The frozen request has two subjects, to show the fields of both.
    let frozen = ExtendedRead(read: read) { writer in
      var counting = CheckedRead()
      counting.subject = .counts([range])
      counting.encode(into: &writer)
    }
    listing.pin = StatePin(ticket: 10, index: 11)
    let usage = MetadataUsageQuery(prefix: MetadataKey(database: 12, bytes: [13]))
    let samples = [
      QueryRequest(frozen, .linearizable), QueryRequest(listing, .local(atLeast: 11)),
      QueryRequest(CountQuery(of: range), .linearizable), QueryRequest(usage, .linearizable),
    ]
    _ = try check(bytes: samples.map { $0.encoded() }, as: "Operation", in: "requests")
  }

  @Test("The marks of listings, reads of many keys and the erasure are those of release 0.9.0")
  func keyRequests() throws {
    let mark = ListingMark(index: 1, readAt: 2, fingerprint: 3)
    var page = MetadataQuery(prefix: MetadataKey(database: 4, bytes: [5]), after: [6], limit: 7)
    page.mark = mark
    var listing = RangeQuery(MetadataRange(in: 8, from: [9], before: nil))
    listing.mark = mark
    var read = CheckedRead()
    read.subject = .keys([[10], []], in: 11)
    let samples = [
      QueryRequest(page, .linearizable).encoded(), QueryRequest(listing, .linearizable).encoded(),
      QueryRequest(read, .linearizable).encoded(),
      AionRPC.Operation.manage(.eraseHistory).encoded(),
    ]
    _ = try check(bytes: samples, as: "Operation", in: "keys")
  }

  @Test("The reads of indexes and sequences, and the expiry, are those of release 0.9.0")
  func indexRequests() throws {
    let index = try IndexDefinition(prefix: [1], by: "a,b:date:optional", isUnique: true)
    let rows = IndexRange(MetadataRange(in: .cluster, from: [2], before: [3]), of: index)
    var (page, count) = (CheckedRead(), CheckedRead())
    page.subject = .rows(rows, isReversed: true, limit: 4)
    count.subject = .rowCount(rows)
    count.conditions = [StateCondition(.rows(rows, count: 5, highest: 6))]
    count.overdueRule = .withinLimit
    let samples = [
      QueryRequest(page, .linearizable).encoded(), QueryRequest(count, .linearizable).encoded(),
      QueryRequest(IndexesQuery(under: [7]), .linearizable).encoded(),
      QueryRequest(SequenceQuery(), .linearizable).encoded(),
      ExpiryRequest(ranges: [MetadataRange(in: 8, from: [9], before: nil)]).encoded(),
    ]
    _ = try check(bytes: samples, as: "Operation", in: "indexes")
  }

  private func check<Message: WireMessage & Equatable>(
    _ samples: [Message], as message: String, in fixture: String
  ) throws {
    let frozen = try check(bytes: samples.map { $0.encoded() }, as: message, in: fixture)
    for (sample, bytes) in zip(samples, frozen) { #expect(try Message(decoding: bytes) == sample) }
  }

  /// - Returns: The frozen bytes of each sample.
  private func check(
    bytes samples: [[UInt8]], as message: String, in fixture: String
  ) throws -> [[UInt8]] {
    let paragraphs = try samples.map { bytes -> String in
      let text = try Protoc.decode(bytes, as: message, in: "operation")
      // This fails at a field that the schema lacks. The order of fields may differ.
      #expect(try Protoc.encode(text, as: message, in: "operation").sorted() == bytes.sorted())
      return Data(bytes).base64EncodedString() + "\n" + text
    }
    let file = Checkout.file("fixtures/releases/0.9.0/messages/\(fixture).txt")
    let separator = "---\n"
    if ProcessInfo.processInfo.environment["AION_REWRITE"] != nil {
      let text = paragraphs.joined(separator: separator)
      try? Data(text.utf8).write(to: file, options: .withoutOverwriting)
    }
    let frozen = try String(contentsOf: file, encoding: .utf8).components(separatedBy: separator)
    #expect(paragraphs.count == frozen.count)
    for (today, released) in zip(paragraphs, frozen) { #expect(today == released) }
    return frozen.map { Array(Data(base64Encoded: String($0.prefix { $0 != "\n" })) ?? Data()) }
  }
}

/// A `CheckedRead` with further fields behind its own.
private struct ExtendedRead: StateQuery {
  static let name = CheckedRead.name
  let read: CheckedRead
  let extend: @Sendable (inout WireWriter) -> Void

  var scope: ReadScope { read.scope }
  var pin: StatePin? { read.pin }

  func answer(from state: ClusterSnapshot) throws(ClusterError) -> CheckedRead.Answer {
    try read.answer(from: state)
  }

  func encode(into writer: inout WireWriter) {
    read.encode(into: &writer)
    extend(&writer)
  }

  static func encode(_ answer: CheckedRead.Answer, into writer: inout WireWriter) {
    CheckedRead.encode(answer, into: &writer)
  }

  static func decodeAnswer(_ answer: MessageFields) throws(WireError) -> CheckedRead.Answer {
    try CheckedRead.decodeAnswer(answer)
  }
}

extension ExtendedRead {
  init(_ question: MessageFields) throws(WireError) {
    self.init(read: try CheckedRead(question)) { _ in }
  }
}
