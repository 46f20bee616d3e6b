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
  /// Names what to read; its expected value is ignored. Nil only checks the earlier reads.
  package var subject: StateCondition?
  /// For a further page of a prefix.
  package var after: [UInt8]?
  /// In place of a subject. The reader makes the condition, because it knows how far it has looked.
  package var listing: RangeQuery?
  /// In place of a subject: ranges of one database to count, the widest first.
  package var counted: [MetadataRange] = []
  package var pin: StatePin?

  package struct Answer: Sendable {
    /// What the commit must check. For the catalog, it is also the result of the read.
    package var condition: StateCondition?
    package var page: MetadataPage
    /// The least feature level at which the commit would be applied.
    package let level: FeatureLevel
    /// One for each of `counted`.
    package var counts: [Int] = []
  }

  /// Each read applies the steps again, so their cost grows with the square of their number.
  package static var mostSteps: Int { 2_048 }

  package init() {}

  private var range: MetadataRange? { listing?.range ?? counted.first }

  package var scope: ReadScope {
    switch subject?.fact {
    case nil: range.map { .keys(.range($0)) } ?? .nothing
    case .key(let key, _): .keys(.key(key))
    case .prefix(let prefix, _, _): .keys(.prefix(prefix))
    case .range(let range, _, _): .keys(.range(range))
    case .database, .table: .catalog
    }
  }

  package var isBrief: Bool {
    func isKey(_ condition: StateCondition) -> Bool {
      if case .key = condition.fact { true } else { false }
    }
    return steps.isEmpty && conditions.count <= 64 && conditions.allSatisfy(isKey)
      && subject.map(isKey) ?? true && listing == nil && counted.count <= 1
  }

  /// - Throws: `Refusals.conditionFailed` for a conflict; the refusal of a step.
  package func answer(from state: ClusterSnapshot) throws(ClusterError) -> Answer {
    try subject?.checkArguments()
    if checkedAt != state.applied {
      var entries = 0
      for condition in conditions { try condition.check(in: state, entries: &entries) }
    }
    let future = steps.isEmpty ? nil : try state.rehearsing(steps)
    var answer = Answer(
      page: MetadataPage(entries: [], next: nil, index: state.applied),
      level: max(state.featureLevel, .floor))
    var query: MetadataQuery?
    switch subject?.fact {
    case nil, .range: break
    case .database, .table:
      answer.condition = subject?.updated(to: future ?? state)
      return answer
    case .key(let key, _): query = MetadataQuery(key: key)
    case .prefix(let prefix, _, _): query = MetadataQuery(prefix: prefix, after: after)
    }
    guard let database = query?.prefix.database ?? range?.database else { return answer }
    if future?.hasMetadata(in: database) == true, !state.hasMetadata(in: database) {
      // The transaction creates the database, so that has no entries of others.
      answer.condition = StateCondition(.database(.id(database), is: nil))
      answer.counts = counted.map { _ in 0 }
    } else if let query {
      answer.page = try query.answer(from: state)
      if query.isExact {
        let index = answer.page.entries.first?.index ?? .zero
        answer.condition = StateCondition(.key(query.prefix, index: index))
      } else if after == nil {
        answer.condition = subject?.updated(to: state)
      }
    } else if let listing {
      answer.page = try listing.answer(from: state)
    } else {
      for range in counted { answer.counts.append(try CountQuery(of: range).answer(from: state)) }
    }
    return answer
  }
}

extension CheckedRead {
  package func encode(into writer: inout WireWriter) {
    for condition in conditions { writer.message(1) { condition.encode(into: &$0) } }
    if let checkedAt { writer.alwaysVarint(2, checkedAt.rawValue) }
    for step in steps { writer.message(3) { step.encode(into: &$0) } }
    if let subject { writer.message(4) { subject.encode(into: &$0) } }
    if let after { writer.alwaysBytes(5, after) }
    if let listing { writer.message(6) { listing.encode(into: &$0) } }
    for range in counted { writer.message(7) { range.encode(into: &$0) } }
  }

  package init(_ question: MessageFields) throws(WireError) {
    var reader = question.reader
    var names = NodeNames(storingAfter: 8)
    while let field = try reader.next() {
      switch field.number {
      case 1: conditions.append(try StateCondition(MessageFields(try reader.message(field))))
      case 2: checkedAt = LogIndex(try reader.uint64(field))
      case 3:
        var nested = try reader.message(field)
        steps.append(try Command(from: &nested, names: &names))
      case 4: subject = try StateCondition(MessageFields(try reader.message(field)))
      case 5: after = try reader.bytes(field)
      case 6: listing = try RangeQuery(MessageFields(try reader.message(field)))
      case 7: counted.append(try MetadataRange(MessageFields(try reader.message(field))))
      default: try reader.skip(field)
      }
      guard max(conditions.count, counted.count) <= Limits.commandsPerBatch,
        steps.count <= Self.mostSteps
      else { throw reader.outOfRange(field) }
    }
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
