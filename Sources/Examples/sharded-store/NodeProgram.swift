import AionEngineChecks
import ClusterRig
import Foundation
import StoreRig
import Synchronization

/// A node in any language, which is asked by lines on its standard input.
final class NodeProgram: StagedNode {
  private struct Requests {
    var last = 0
    var waiting: [String: AsyncStream<[String]>.Continuation] = [:]
    var unread: [UInt8] = []
  }

  private let process: Process
  private let input: Pipe
  private let requests = Mutex(Requests())

  var hasEnded: Bool { !process.isRunning }

  init(_ program: String, _ settings: ShardHost.Configuration, api: Address?) throws {
    let arguments = [
      "--name", settings.node.name, "--directory", settings.directory,
      "--api", api?.description ?? "", "--ttl", "\(settings.timeToLive.components.seconds)",
    ]
    let output: Pipe
    do {
      let started = try ProgramStart.run(program, arguments) { ($0.pipeInput(), $0.pipeOutput()) }
      process = started.process
      input = started.streams.0
      output = started.streams.1
    } catch {
      throw StoreFailure("\(program) cannot be started: \(error.localizedDescription)")
    }
    RigInterruption.kill(process)
    Thread.detachNewThread { [self] in
      while case let bytes = output.fileHandleForReading.availableData, !bytes.isEmpty {
        take(bytes)
      }
    }
  }

  func write(_ value: String, forKey key: String, in shard: ShardKey) async throws {
    _ = try await ask("put \(shard) \(key) \(value)")
  }

  func read(key: String, in shard: ShardKey) async throws -> String? {
    try await ask("get \(shard) \(key)")
  }

  func setCutOff(_ isCutOff: Bool) async throws {
    let word = isCutOff ? "cut" : "join"
    let isDone = await FirstOf.wait(atMost: .seconds(20)) { (try? await [self.ask(word)]) != nil }
    guard isDone == true else {
      throw StoreFailure("the program does not answer '\(word)' with ok")
    }
  }

  /// Limits the size of the program's files to zero.
  func failDiskWrites() -> Bool {
    let words = ["prlimit", "--pid", "\(process.processIdentifier)", "--fsize=0"]
    let limiting = try? Process.run(URL(filePath: "/usr/bin/env"), arguments: words)
    limiting?.waitUntilExit()
    return limiting?.terminationStatus == 0
  }

  func close() async {
    if process.isRunning { kill(process.processIdentifier, SIGKILL) }
    try? input.fileHandleForWriting.close()
    while process.isRunning, (try? await Task.sleep(for: .milliseconds(5))) != nil {}
  }

  /// Returns the word after "ok".
  private func ask(_ line: String) async throws -> String? {
    let answers = AsyncStream<[String]>.makeStream()
    let number = requests.withLock { requests in
      requests.last += 1
      requests.waiting["\(requests.last)"] = answers.continuation
      return requests.last
    }
    try input.fileHandleForWriting.write(contentsOf: Data("\(number) \(line)\n".utf8))
    for await words in answers.stream where words.first == "ok" { return words.dropFirst().first }
    throw StoreFailure("'\(line)' was not done")
  }

  /// Lines that begin with no request's number are ignored.
  private func take(_ bytes: Data) {
    requests.withLock { requests in
      requests.unread += bytes
      while let end = requests.unread.firstIndex(of: UInt8(ascii: "\n")) {
        let words = String(decoding: requests.unread[..<end], as: UTF8.self).split(
          whereSeparator: \.isWhitespace
        ).map(String.init)
        requests.unread.removeSubrange(...end)
        let answer = requests.waiting.removeValue(forKey: words.first ?? "")
        answer?.yield(Array(words.dropFirst()))
        answer?.finish()
      }
    }
  }
}
