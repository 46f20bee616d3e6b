import AionModel

// What the clients do. Each function makes one round, and is called again and again.
extension ClientWorld {
  /// Makes a random call or transaction.
  func call(as client: KeyClient, in hold: LogIndex?) async {
    await scheduler.pause(milliseconds: 0...120)
    // Most calls stay in one folder, so that a transaction often reads what it has written.
    let folder = client.profile.isConfined ? "k/a/" : scheduler.one(of: ["k/a/", "k/b/", "k/c/"])
    let keys = KeyStep.keys.filter { [isWide = scheduler.happens(percent: 40)] in
      isWide || $0.hasPrefix(folder)
    }
    await call(among: keys, as: client, in: hold)
  }

  /// Makes several calls on one key at the same time.
  func rush(as client: KeyClient) async {
    await scheduler.pause(milliseconds: 1...1_500)
    let key = scheduler.one(of: KeyStep.keys)
    await withDiscardingTaskGroup { calls in
      for _ in 0..<6 { calls.addTask { await self.call(among: [key], as: client, in: nil) } }
    }
  }

  private func call(among keys: [String], as client: KeyClient, in hold: LogIndex?) async {
    let isTransaction = scheduler.happens(percent: 45)
    let steps = (0..<(isTransaction ? scheduler.number(in: 1...4) : 1)).map { _ in
      KeyStep(among: keys, by: scheduler)
    }
    let call = KeyCall(steps, isTransaction: isTransaction, by: client.profile, in: hold)
    let error = await make(call, as: client, cancelling: scheduler.happens(percent: 15))
    guard error?.leavesChangeOpen == true, !call.written.isEmpty else { return }
    // As the manual advises, a read tells whether the write has applied. The worst moment for a
    // delayed write is just after that read.
    let key = scheduler.one(of: call.written.sorted())
    let read = KeyCall(
      [.get(key)], isTransaction: scheduler.happens(percent: 50), by: client.profile, in: hold)
    await make(read, as: client, cancelling: false)
    client.link.flush()
  }

  /// - Returns: The error of the call.
  @discardableResult
  private func make(_ call: KeyCall, as client: KeyClient, cancelling: Bool) async -> ClusterError?
  {
    checker.begin(call)
    // Not a child task: it goes on in a hold that is lost, as a process does that was frozen.
    let running = Task { try await call.run(on: client) }
    if cancelling {
      await scheduler.pause(milliseconds: 0...20)
      running.cancel()
    }
    let outcome = await running.result
    checker.end(call, with: outcome)
    return if case .failure(let error) = outcome { error as? ClusterError } else { nil }
  }

  /// Takes the hold, and makes calls in it.
  func hold(as client: KeyClient) async {
    await scheduler.pause(milliseconds: 1...500)
    do {
      try await client.whileHolding(
        Self.holdName, in: Self.owners, ttl: scheduler.time(milliseconds: 400...1_600)
      ) { [self] hold in
        await work(in: hold.index, as: client)
      }
    } catch let error as ClusterError where Refusals.holdLost ~= error {
      checker.mark(.lostHold)
    } catch {}
  }

  private func work(in hold: LogIndex, as client: KeyClient) async {
    checker.beginHold(hold)
    holder = client
    let end = scheduler.now + scheduler.time(milliseconds: 0...3_000)
    await withTaskCancellationHandler {
      while scheduler.now < end, !Task.isCancelled { await call(as: client, in: hold) }
    } onCancel: {
      checker.endHold(hold)
    }
    checker.endHold(hold)
    guard Task.isCancelled else { return }
    // The body notices its cancellation late.
    await Task { for _ in 0..<4 { await call(as: client, in: hold) } }.value
  }

  /// Keeps a key alive for a while.
  func keepKey(as client: KeyClient) async {
    await scheduler.pause(milliseconds: 1...500)
    do {
      try await client.withKey(
        0, at: client.profile.name, in: Keyspace<Int>("alive/"),
        ttl: scheduler.time(milliseconds: 300...1_000)
      ) { [scheduler] in
        await scheduler.pause(milliseconds: 0...3_000)
      }
    } catch let error as ClusterError where Refusals.keyLost ~= error {
      checker.mark(.lostScope)
    } catch {}
  }

  func drawNumbers(as client: KeyClient) async {
    await scheduler.pause(milliseconds: 1...1_500)
    for _ in 0..<scheduler.number(in: 1...30) {
      guard let number = try? await client.next(NumberSequence("numbers")) else { return }
      checker.noteDrawn(number)
    }
  }

  /// Observes a prefix until the task is cancelled. By then it must have the newest state.
  func observe(as client: KeyClient) async {
    while !Task.isCancelled {
      let prefix = scheduler.one(of: ["k/", "k/a/", "k/b/"])
      let keyspace = Keyspace<Int>(prefix)
      let newest =
        scheduler.happens(percent: 30)
        ? await follow(client.observeNewest(keyspace), under: prefix, as: client)
        : await follow(client.observe(keyspace), under: prefix, as: client)
      if let newest, Task.isCancelled {
        checker.require(
          newest == checker.states.last?.words(under: prefix),
          "\(client.profile.name) still observes \(newest)")
      }
      await scheduler.pause(milliseconds: 1...100)
    }
  }

  /// - Returns: The last element.
  private func follow(
    _ elements: some AsyncSequence<[(key: String, value: Int)], ClusterError>, under prefix: String,
    as client: KeyClient
  ) async -> [String]? {
    var place = checker.states.count - 1
    var newest: [String]?
    do {
      for try await entries in elements {
        let words = entries.map { KeyStep.words(prefix + $0.key, $0.value) }
        checker.noteObserved(words, under: prefix, by: client.profile, from: &place)
        newest = words
        // A new observer lists the keys again while others write them.
        if scheduler.happens(percent: 10) { return nil }
      }
    } catch {}
    return newest
  }
}
