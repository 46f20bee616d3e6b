// aion.v1.StateQuery (Docs/schema/aion/v1/operation.proto)

package import AionModel
package import AionPlane
package import AionWire

/// The request that carries every `StateQuery`. It is sent in place of an `Operation`.
package struct QueryRequest: Sendable {
  var query: any StateQuery
  let freshness: Freshness
  var pin: StatePin?
  /// The era that the index in `freshness` belongs to. It is not sent.
  var era: Era?
  private let overdueRule: OverdueRule
  /// The expirer of the member that answers this request. It is not sent.
  var expirer: Expirer?

  package init(_ query: some StateQuery, _ freshness: Freshness) {
    self.query = query
    self.freshness = freshness
    pin = query.pin
    overdueRule = query.overdueRule
  }

  /// The later reads of a transaction are confirmed too, although they ask for a local state.
  private var visibleKeys: VisibleKeys {
    freshness == .linearizable || query is CheckedRead ? query.visibleKeys(by: overdueRule) : .none
  }
}

extension QueryRequest: FurtherRequest {
  package var mayBeRepeated: Bool { true }
  package var isRead: Bool { true }
  package var isShort: Bool { true }

  package func refusal(inEra present: () -> Era) -> ClusterError? {
    guard let era, era != present(), case .local(let index) = freshness else { return nil }
    return .otherLog(asked: index)
  }

  /// Trying commands costs as much as applying them.
  package var neededRole: ClientRole {
    (query as? CheckedRead)?.steps.allSatisfy(\.isCondition) == false ? .writer : .reader
  }

  package func serve(
    by service: some ControlPlaneService, for client: ClientIdentity, through items: ItemStream
  ) async throws(ClusterError) -> OperationAnswer {
    let pins = pins(of: service, for: client)
    var state: ClusterSnapshot
    if let pinned = pinnedState(in: pins) {
      state = pinned
    } else {
      state = try await service.snapshot(freshness)
    }
    if let expirer = service.expirer {
      state = try await expirer.state(state, showing: visibleKeys)
    }
    return .read(try answer(from: state, keptIn: pins))
  }

  /// Nil if the request has no pin.
  func pins(
    of service: some ControlPlaneService, for client: ClientIdentity
  ) -> PinnedStates.Account? {
    pin == nil ? nil : service.pins.account(of: client.origin)
  }

  func pinnedState(in pins: PinnedStates.Account?) -> ClusterSnapshot? {
    pin?.index.flatMap { pins?.state(at: $0) }
  }

  package func answer(
    from state: ClusterSnapshot, keptIn pins: PinnedStates.Account?
  ) throws(ClusterError) -> ReadAnswer {
    let (read, isLast) = try query.readAnswer(from: state)
    if let pin { pins?.keep(state, for: pin, isFinished: isLast) }
    return read
  }

  /// Answers a query that is brief, but may be of a long value; called once, by any thread.
  func reply(
    from state: ClusterSnapshot, keptIn pins: PinnedStates.Account?, to caller: PendingAnswer
  ) {
    guard caller.loop.isCurrent else {
      return caller.loop.run(.call { reply(from: state, keptIn: pins, to: caller) })
    }
    if let expirer, !state.expiries.isEmpty,
      !expirer.suspects(among: visibleKeys, in: state).isEmpty
    {
      return replyAfterExpiry(from: state, by: expirer, keptIn: pins, to: caller)
    }
    let bytes = encodedAnswer(from: state, keptIn: pins)
    guard !caller.finish(ifThereIsRoomFor: bytes) else { return }
    caller.finishInTurn(length: bytes.count) { encodedAnswer(from: state, keptIn: pins) }
  }

  private func replyAfterExpiry(
    from state: ClusterSnapshot, by expirer: Expirer, keptIn pins: PinnedStates.Account?,
    to caller: PendingAnswer
  ) {
    Task {
      var judged = self
      judged.expirer = nil
      do throws(ClusterError) {
        let later = try await expirer.state(state, showing: visibleKeys)
        judged.reply(from: later, keptIn: pins, to: caller)
      } catch {
        caller(.failure(error))
      }
    }
  }

  private func encodedAnswer(
    from state: ClusterSnapshot, keptIn pins: PinnedStates.Account?
  ) -> [UInt8] {
    do throws(ClusterError) {
      return OperationAnswer.read(try answer(from: state, keptIn: pins)).encoded()
    } catch {
      return OperationAnswer.refused(error).encoded()
    }
  }

  package static var number: UInt32 { 11 }

  package func encode(into writer: inout WireWriter) {
    writer.message(Self.number) {
      $0.string(1, type(of: query).name)
      $0.message(2) { query.encode(into: &$0) }
      $0.message(3) { freshness.encode(into: &$0) }
      if let pin { $0.message(4) { pin.encode(into: &$0) } }
      $0.varint(5, overdueRule.rawValue)
    }
  }

  /// - Throws: `missingField` for any other request, and for a query that is not known here.
  package init(from reader: inout WireReader) throws(WireError) {
    guard let fields = try MessageFields(reader).message(Self.number),
      case let name = try fields.text(1),
      let known = KnownQueries.all.first(where: { $0.name == name })
    else { throw reader.missing(Self.number) }
    query = try known.init(try fields.required(2))
    freshness = try Freshness(try fields.required(3))
    pin = try fields.message(4).map { pin throws(WireError) in try StatePin(pin) }
    overdueRule = OverdueRule(rawValue: try fields.number32(5)) ?? .wholeRange
  }
}

extension StateQuery {
  /// The versions of the state, with the encoded answer.
  func readAnswer(from state: ClusterSnapshot) throws(ClusterError) -> (ReadAnswer, isLast: Bool) {
    var (read, writer) = (try state.answer(to: .versions), WireWriter())
    let answer = try answer(from: state)
    Self.encode(answer, into: &writer)
    read.encodedAnswer = writer.take()
    return (read, isLast(answer))
  }

  /// Nil if the answer lacks something that this release needs.
  static func decode(_ read: ReadAnswer) -> Answer? {
    try? WireReader.reading(read.encodedAnswer) { reader throws(WireError) in
      try decodeAnswer(MessageFields(reader))
    }
  }
}

extension RemoteControlPlane {
  package var pinTickets: PinTickets { link.pinTickets }

  package func renew(_ pin: StatePin, under prefix: MetadataKey) async {
    var query = MetadataQuery(key: prefix)
    query.pin = pin
    query.overdueRule = .shown
    repeat {
      await link.sleep(.seconds(PinnedStates.longestRest) / 4)
      if Task.isCancelled { return }
    } while (try? await answer(to: query))?.index == pin.index
  }

  /// Has a member answer the query. If the member's release does not know the query or a column,
  /// or if the answer is longer than a frame, it is computed here from the complete state.
  package func answer<Asked: StateQuery>(
    to query: Asked
  ) async throws(ClusterError) -> Asked.Answer {
    if Enclosure.current != nil { try await noteEnclosedRead(of: query.scope) }
    return try await timed { () async throws(ClusterError) in
      if let answer = try await self.membersAnswer(to: query) { return answer }
      return try query.answer(from: try await self.link.snapshot(self.freshness))
    }
  }

  private func membersAnswer<Asked: StateQuery>(
    to query: Asked
  ) async throws(ClusterError) -> Asked.Answer? {
    let answer: OperationAnswer
    do throws(ClusterError) {
      answer = try await link.answer(to: QueryRequest(query, freshness))
    } catch {
      guard error == .queryUnknown || error == .answerTooLong else { throw error }
      return nil
    }
    guard case .read(let read) = answer else { throw .unreadable }
    return Asked.decode(read)
  }
}
