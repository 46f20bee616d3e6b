import AionCatalog

/// Where the answer to one request goes. The client may have stopped waiting: then it goes nowhere.
public struct PendingAnswer: Sendable {
  let loop: ServingLoop
  // Used on the event loop only.
  private nonisolated(unsafe) let conversation: RequestConversation
  private let exchange: ExchangeID

  init(to exchange: ExchangeID, of conversation: RequestConversation, on loop: ServingLoop) {
    self.loop = loop
    self.conversation = conversation
    self.exchange = exchange
  }

  /// Answers; called once, by any thread.
  ///
  /// - Parameter response: Computes the answer, on the event loop of the connection, so that a
  ///   thread with many answers does little for each.
  public func callAsFunction(_ response: @escaping @Sendable () -> Response) {
    loop.run(.call { conversation.finish(exchange, with: response()) })
  }

  /// Answers, and gives the share back once the connection counts the bytes.
  func callAsFunction(_ response: Response, holding share: AnswerShare) {
    loop.run(
      .call {
        conversation.finish(exchange, with: response)
        share.release()
      })
  }

  /// Answers a read that is quick, but may be of a long value; called once, by any thread.
  func inTurn(_ encode: @escaping @Sendable () -> [UInt8]) {
    loop.run(
      .call {
        let bytes = encode()
        guard bytes.count > AnswerBudget.smallLength, case let share = AnswerShare(),
          !share.takeAtOnce(bytes.count)
        else { return conversation.finish(exchange, with: .answer(bytes)) }
        let task = Task(executorPreference: BulkExecutor.shared) { [length = bytes.count] in
          if (try? await share.take(length)) != nil { self(.answer(encode()), holding: share) }
        }
        conversation.attach(task, to: exchange)
      })
  }

  /// Answers a write; called once, by any thread.
  func callAsFunction(_ outcome: BatchOutcome) { loop.run(.answer(self, outcome)) }

  /// Answers an operation; called once, on the event loop.
  func finish(with answer: OperationAnswer) { conversation.finish(exchange, with: answer) }
}
