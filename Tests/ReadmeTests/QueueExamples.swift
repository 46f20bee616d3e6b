import AionCluster
import Foundation
import Testing

struct Mail: Codable { var to: String }

let outbox = Keyspace<Mail>("outbox/").keyed(by: Date.self, UUID.self)
  .skippingInvalid(orNewer: true) { key, error in print("mail \(key) waits: \(error)") }
let sending = Keyspace<Mail>("sending/").keyed(by: UUID.self)

func enqueue(_ mail: Mail, on store: some CommandProposer) async throws {
  try await store.put(mail, at: (Date(), UUID()), in: outbox)
}

func takeMail(on store: some CommandProposer) async throws -> (id: UUID, mail: Mail)? {
  try await store.atomically { edit in
    guard let (key, mail) = try await edit.pick(from: outbox) else { return nil }
    try edit.delete(key, from: outbox)
    try edit.put(mail, at: key.1, in: sending)
    return (key.1, mail)
  }
}

struct Reminder: Codable { var text: String, runAt: Date }

let reminders = Keyspace<Reminder>("reminder/")
  .skippingInvalid(orNewer: true) { key, error in print("reminder \(key) waits: \(error)") }
let byTime = reminders.index(Field("runAt", \.runAt))

func takeReminder(at now: Date, on store: some CommandProposer) async throws -> String? {
  try await store.atomically { edit in
    guard let due = try await edit.pick(from: byTime, before: now) else { return nil }
    try await edit.update(due.key, in: reminders) { $0.runAt = now + 60 }
    return due.key
  }
}

private func work(on store: some CommandProposer, send: (Mail) async throws -> Void) async throws {
  for try await first in store.observeNewest(outbox, limit: 1) where !first.isEmpty {
    while let (id, mail) = try await takeMail(on: store) {
      try await send(mail)
      try await store.delete(id, from: sending)
    }
  }
}

@Suite("The examples of queues", .timeLimit(.minutes(5)))
struct QueueExamples {
  @Test("Four waiting workers send each mail once")
  func workers() async throws {
    let store = InMemoryControlPlane()
    let (sent, receiver) = AsyncStream<String>.makeStream()
    let addresses = (10..<50).map { "\($0)" }
    try await withThrowingTaskGroup { workers in
      for _ in 0..<4 { workers.addTask { try await work(on: store) { receiver.yield($0.to) } } }
      for address in addresses { try await enqueue(Mail(to: address), on: store) }
      #expect(await sent.prefix(40).reduce([]) { $0 + [$1] }.sorted() == addresses)
      workers.cancelAll()
    }
    #expect(try await store.count(outbox) == 0)
  }

  @Test("An invalid job and a newer one stop no worker, and are not lost")
  func badJobs() async throws {
    let (store, start) = (InMemoryControlPlane(), Date(timeIntervalSince1970: 0))
    let raw = Keyspace<[String: String]>("outbox/").keyed(by: Date.self, UUID.self)
    let bad = [["too": "a"], ["to": "b", "cc": "c"]]
    for (second, job) in zip([1.0, 2], bad) {
      try await store.put(job, at: (start + second, UUID()), in: raw)
    }
    let (sent, receiver) = AsyncStream<String>.makeStream()
    let worker = Task { try await work(on: store) { receiver.yield($0.to) } }
    defer { worker.cancel() }
    var mails = sent.makeAsyncIterator()
    for address in ["d", "e"] {
      try await enqueue(Mail(to: address), on: store)
      #expect(await mails.next() == address)
    }
    #expect(try await store.list(raw, limit: .max).map(\.value) == bad)

    try await store.createIndex(byTime)
    let due = "1970-01-01T00:00:00Z"
    for (key, job) in [["runAt": due], ["runAt": due, "text": "", "sound": "x"]].enumerated() {
      try await store.put(job, at: key, in: Keyspace("reminder/"))
    }
    try await store.put(Reminder(text: "", runAt: start + 1), at: "good", in: reminders)
    for key in ["good", nil] { #expect(try await takeReminder(at: start + 2, on: store) == key) }
    #expect(try await store.count(reminders) == 3)
  }

  @Test("A reminder that is taken becomes due again")
  func scheduler() async throws {
    let (store, start) = (InMemoryControlPlane(), Date(timeIntervalSince1970: 0))
    try await store.createIndex(byTime)
    try await store.put(Reminder(text: "", runAt: start + 10), at: "a", in: reminders)
    for (seconds, key) in [(10.0, nil), (11, "a"), (70, nil), (72, "a")] {
      #expect(try await takeReminder(at: start + seconds, on: store) == key)
    }
  }
}
