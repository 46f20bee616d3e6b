import AionOutput
import Foundation
import Synchronization
import Testing

@Suite("Writing to an open file")
struct OpenFileTests {
  private let bytes = (0..<1_000_000).map { UInt8(truncatingIfNeeded: $0 / 7) }

  @Test("Writes that are short, interrupted or come too early go on where they were")
  func goesOn() throws {
    let told = Mutex<[UInt8]>([])
    let calls = Mutex(0)
    let file = OpenFile(STDOUT_FILENO) { _, start, count in
      let call = calls.withLock { calls in
        calls += 1
        return calls
      }
      if call.isMultiple(of: 3) { errno = EINTR; return -1 }
      if call.isMultiple(of: 5) { errno = EAGAIN; return -1 }
      let part = UnsafeRawBufferPointer(start: start, count: min(count, 1_000 * call))
      told.withLock { $0 += part }
      return part.count
    }
    try file.writeAll(bytes)
    #expect(told.withLock { $0 } == bytes)
  }

  @Test("All arrives through a pipe that does not wait for its reader")
  func pipeThatDoesNotWait() throws {
    let pipe = Pipe()
    let writer = pipe.fileHandleForWriting
    _ = fcntl(writer.fileDescriptor, F_SETFL, O_NONBLOCK)
    let failure = Mutex<OutputFailure?>(nil)
    let bytes = bytes
    Thread.detachNewThread {
      do throws(OutputFailure) { try OpenFile(writer.fileDescriptor).writeAll(bytes) } catch {
        failure.withLock { $0 = error }
      }
      try? writer.close()
    }
    let arrived = try pipe.fileHandleForReading.readToEnd()
    #expect(failure.withLock { $0 } == nil)
    #expect(arrived == Data(bytes))
  }

  @Test("What the system refuses is told")
  func refused() throws {
    signal(SIGPIPE, SIG_IGN)
    let pipe = Pipe()
    try pipe.fileHandleForReading.close()
    let gone = #expect(throws: OutputFailure.self) {
      try OpenFile(pipe.fileHandleForWriting.fileDescriptor).writeAll([1])
    }
    #expect(gone?.number == EPIPE)
    let readable = try FileHandle(forReadingFrom: URL(filePath: "/dev/null"))
    let closed = #expect(throws: OutputFailure.self) {
      try OpenFile(readable.fileDescriptor).writeAll([1])
    }
    #expect(closed?.number == EBADF)
  }
}

@Suite("The log of a server", .timeLimit(.minutes(5)))
struct ServerLogTests {
  @Test("A reader that hangs costs lines and no time; once it reads again, lines arrive, all whole")
  func hungReader() throws {
    let pipe = Pipe()
    let log = ServerLog(pipe.fileHandleForWriting.fileDescriptor)
    let line = String(repeating: "x", count: 99) + "\n"
    // Each that waited for the reader would wait for ever, or for as long as the first one.
    for _ in 0..<10_000 { log.write(line) }
    var held = [UInt8](repeating: 0, count: 10_000 * line.utf8.count)
    held.removeLast(held.count - read(pipe.fileHandleForReading.fileDescriptor, &held, held.count))
    #expect((1..<10_000 * line.utf8.count).contains(held.count))
    log.write("later\n")
    try pipe.fileHandleForWriting.close()
    let rest = try pipe.fileHandleForReading.readToEnd() ?? Data()
    let lines = String(decoding: held + rest, as: UTF8.self).split(separator: "\n")
    #expect(lines.last == "later")
    #expect(lines.dropLast().allSatisfy { $0 + "\n" == line })
  }
}
