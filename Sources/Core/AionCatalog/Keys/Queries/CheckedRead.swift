// aion.v1.CheckedRead and CheckedAnswer (Docs/schema/aion/v1/operation.proto)

package import AionModel
package import AionWire

/// A read of a transaction. It is answered only if the earlier reads still hold. So all answers
/// are those of one state, also if the member has not kept the pinned one.
package struct CheckedRead: StateQuery {
  package static let name = "checked read"

  /// The earlier reads of the metadata.
  package var conditions: [StateCondition] = []
  /// The index of a state in which they have held; nil before the first read.
  package var checkedAt: LogIndex?
  /// The transaction's commands on the catalog, and its reads of the catalog, in their order.
  package var steps: [Command] = []
  package var subject = Subject.nothing
  package var pin: StatePin?
  package var overdueRule = OverdueRule.wholeRange

  /// What to read.
  package enum Subject: Sendable {
    /// It only checks the earlier reads.
    case nothing
    case key(MetadataKey)
    /// As many of these keys as fit into one answer, whose `counts` says how many that are. The
    /// reader makes the conditions.
    case keys([[UInt8]], in: DatabaseID)
    /// One page of the keys under a prefix. For a further page, `after` is the last key so far.
    case prefix(MetadataKey, after: [UInt8]?)
    /// One page of a range. The reader makes the condition, because it knows how far it has looked.
    case listing(RangeQuery)
    /// The numbers of keys in ranges of one database. The first range contains the others.
    case counts([MetadataRange])
    /// One page of the rows of an index. The reader makes the condition, as for a listing.
    case rows(IndexRange, isReversed: Bool, limit: Int)
    case rowCount(IndexRange)
    case database(DatabaseReference)
    case table(StateCondition.TableName)
  }

  package struct Answer: Sendable {
    /// What the commit must check. For the catalog, it is also the result of the read.
    package var condition: StateCondition?
    package var page: MetadataPage
    /// The least feature level at which the commit would be applied.
    package let level: FeatureLevel
    /// One for each range of `Subject.counts`, or one for `Subject.keys`.
    package var counts: [Int] = []
  }

  /// Each read applies the steps again, so their cost grows with the square of their number.
  package static var mostSteps: Int { 2_048 }

  package init() {}

  /// Only that of the subject. The earlier reads have waited for their own scopes.
  package var scope: ReadScope {
    switch subject {
    case .nothing: .nothing
    case .key(let key): .keys(.key(key))
    case .keys(let keys, let database): .keys(.range(MetadataRange(around: keys, in: database)))
    case .prefix(let prefix, _): .keys(.prefix(prefix))
    case .listing(let query): query.scope
    case .counts(let ranges): ranges.first.map { .keys(.range($0)) } ?? .nothing
    case .rows(let rows, _, _), .rowCount(let rows): .keys(.prefix(rows.index.prefix))
    case .database, .table: .catalog
    }
  }

  package func visibleKeys(by rule: OverdueRule) -> VisibleKeys {
    guard rule != .shown else { return .none }
    return switch subject {
    case .keys(let keys, let database): .keys(keys, in: database)
    // A further part of the listing is a read of its own.
    case .listing(let query): .first(of: query)
    case .nothing, .key, .prefix, .counts, .rows, .rowCount, .database, .table: VisibleKeys(scope)
    }
  }

  package var isBrief: Bool {
    func isKey(_ condition: StateCondition) -> Bool {
      if case .key = condition.fact { true } else { false }
    }
    guard steps.isEmpty, conditions.count <= 64, conditions.allSatisfy(isKey) else { return false }
    return switch subject {
    case .nothing, .key, .rowCount: true
    case .keys(let keys, _): keys.count <= 16
    case .counts(let ranges): ranges.count <= 1
    case .prefix, .listing, .rows, .database, .table: false
    }
  }

  /// - Throws: `Refusals.conditionFailed` for a conflict; the refusal of a step.
  package func answer(from state: ClusterSnapshot) throws(ClusterError) -> Answer {
    let template = subject.template
    try template?.checkArguments()
    if checkedAt != state.applied {
      var entries = 0
      for condition in conditions { try condition.check(in: state, entries: &entries) }
    }
    let future = steps.isEmpty ? nil : try state.rehearsing(steps)
    var answer = Answer(
      page: MetadataPage(entries: [], next: nil, index: state.applied),
      level: max(state.featureLevel, .floor))
    if let future, case .keys(let span) = scope, future.hasMetadata(in: span.database),
      !state.hasMetadata(in: span.database)
    {
      // The transaction creates the database, so that has no entries of others.
      answer.condition = StateCondition(.database(.id(span.database), is: nil))
      if case .counts(let ranges) = subject { answer.counts = ranges.map { _ in 0 } }
      if case .keys(let keys, _) = subject { answer.counts = [keys.count] }
      return answer
    }
    switch subject {
    case .nothing: break
    case .key(let key):
      answer.page = try MetadataQuery(key: key).answer(from: state)
      answer.condition = StateCondition(.key(key, index: answer.page.entries.first?.index ?? .zero))
    case .keys(let keys, let database): try answer.add(keys, in: database, of: state)
    case .prefix(let prefix, let after):
      answer.page = try MetadataQuery(prefix: prefix, after: after).answer(from: state)
      if after == nil { answer.condition = template?.updated(to: state) }
    case .listing(let query): answer.page = try query.answer(from: state)
    case .counts(let ranges):
      for range in ranges { answer.counts.append(try CountQuery(of: range).answer(from: state)) }
    case .rows(let rows, let isReversed, let limit):
      answer.page = try rows.page(of: state, isReversed: isReversed, limit: limit)
    case .rowCount(let rows): answer.counts = [try rows.entriesToRead(in: state).count]
    case .database, .table: answer.condition = template?.updated(to: future ?? state)
    }
    return answer
  }
}

extension CheckedRead.Answer {
  /// With the longest value after it, an answer stays well within a frame.
  private static var longestValues: Int { 4 << 20 }

  fileprivate mutating func add(
    _ keys: [[UInt8]], in database: DatabaseID, of state: ClusterSnapshot
  ) throws(ClusterError) {
    try state.requireMetadata(in: database)
    var (count, length) = (0, 0)
    for key in keys where length < Self.longestValues {
      count += 1
      guard let entry = state.metadata(key, in: database) else { continue }
      length += entry.key.count + entry.value.count
      page.entries.append(entry)
    }
    counts = [count]
  }
}

extension CheckedRead.Subject {
  /// A condition on this subject, whose expected value means nothing. The wire names the subject by
  /// it. Nil if the subject has no field on the wire, or a field of its own.
  fileprivate var template: StateCondition? {
    switch self {
    case .nothing, .keys, .listing, .counts, .rows, .rowCount: nil
    case .key(let key): StateCondition(.key(key, index: .zero))
    case .prefix(let prefix, _): StateCondition(.prefix(prefix, count: 0, highest: .zero))
    case .database(let reference): StateCondition(.database(reference, is: nil))
    case .table(let name): StateCondition(.table(name, is: nil))
    }
  }

  /// A request that has several of these fields reads only the first of them.
  fileprivate init(
    template: StateCondition?, after: [UInt8]?, listing: RangeQuery?, counted: [MetadataRange]
  ) {
    switch template?.fact {
    case .key(let key, _): self = .key(key)
    case .prefix(let prefix, _, _): self = .prefix(prefix, after: after)
    case .database(let reference, _): self = .database(reference)
    case .table(let name, _): self = .table(name)
    case nil, .range, .rows:
      self = listing.map(Self.listing) ?? (counted.isEmpty ? .nothing : .counts(counted))
    }
  }
}

extension CheckedRead {
  package func encode(into writer: inout WireWriter) {
    for condition in conditions { writer.message(1) { condition.encode(into: &$0) } }
    if let checkedAt { writer.alwaysVarint(2, checkedAt.rawValue) }
    for step in steps { writer.message(3) { step.encode(into: &$0) } }
    if let template = subject.template { writer.message(4) { template.encode(into: &$0) } }
    switch subject {
    case .nothing, .key, .database, .table: break
    case .keys(let keys, let database):
      writer.message(8) { list in
        list.varint(1, database.rawValue)
        for key in keys { list.alwaysBytes(2, key) }
      }
    case .prefix(_, let after): if let after { writer.alwaysBytes(5, after) }
    case .listing(let query): writer.message(6) { query.encode(into: &$0) }
    case .counts(let ranges): for range in ranges { writer.message(7) { range.encode(into: &$0) } }
    case .rows(let rows, let isReversed, let limit):
      writer.message(9) { fields in
        fields.message(1) { rows.encode(into: &$0) }
        fields.bool(2, isReversed)
        fields.varint(3, UInt64(clamping: limit))
      }
    case .rowCount(let rows): writer.message(10) { rows.encode(into: &$0) }
    }
  }

  package init(_ question: MessageFields) throws(WireError) {
    var reader = question.reader
    var names = NodeNames(storingAfter: 8)
    var template: StateCondition?
    var after: [UInt8]?
    var listing: RangeQuery?
    var counted: [MetadataRange] = []
    var many: Subject?
    while let field = try reader.next() {
      switch field.number {
      case 1: conditions.append(try StateCondition(MessageFields(try reader.message(field))))
      case 2: checkedAt = LogIndex(try reader.uint64(field))
      case 3:
        var nested = try reader.message(field)
        steps.append(try Command(from: &nested, names: &names))
      case 4: template = try StateCondition(MessageFields(try reader.message(field)))
      case 5: after = try reader.bytes(field)
      case 6: listing = try RangeQuery(MessageFields(try reader.message(field)))
      case 7: counted.append(try MetadataRange(MessageFields(try reader.message(field))))
      case 8: many = try Self.keys(in: MessageFields(try reader.message(field)))
      case 9:
        let rows = MessageFields(try reader.message(field))
        many = .rows(
          try IndexRange(rows.required(1)), isReversed: try rows.number(2) != 0,
          limit: try rows.count(3))
      case 10: many = .rowCount(try IndexRange(MessageFields(try reader.message(field))))
      default: try reader.skip(field)
      }
      guard max(conditions.count, counted.count) <= Limits.commandsPerBatch,
        steps.count <= Self.mostSteps
      else { throw reader.outOfRange(field) }
    }
    subject = many ?? Subject(template: template, after: after, listing: listing, counted: counted)
  }

  private static func keys(in list: MessageFields) throws(WireError) -> Subject {
    let keys = try list.all(2) { field, reader throws(WireError) in try reader.bytes(field) }
    guard keys.count <= Limits.commandsPerBatch else { throw list.reader.missing(2) }
    return .keys(keys, in: DatabaseID(try list.number32(1)))
  }

  package static func encode(_ answer: Answer, into writer: inout WireWriter) {
    if let condition = answer.condition { writer.message(1) { condition.encode(into: &$0) } }
    writer.message(2) { MetadataQuery.encode(answer.page, into: &$0) }
    writer.varint(3, answer.level.rawValue)
    for count in answer.counts { writer.message(4) { CountQuery.encode(count, into: &$0) } }
  }

  package static func decodeAnswer(_ answer: MessageFields) throws(WireError) -> Answer {
    Answer(
      condition: try answer.message(1).map { fields throws(WireError) in try StateCondition(fields)
      },
      page: try MetadataQuery.decodeAnswer(answer.required(2)),
      level: FeatureLevel(try answer.number32(3)),
      counts: try answer.messages(4).map { count throws(WireError) in
        try CountQuery.decodeAnswer(MessageFields(count))
      })
  }
}
