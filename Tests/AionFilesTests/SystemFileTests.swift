import AionFiles
import Foundation
import TestSupport
import Testing

@Suite("The calls that differ between systems")
struct SystemFileTests {
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  @Test("A lock keeps a second holder out until it is released")
  func locks() throws {
    let first = scratch.openFile()
    let second = scratch.openFile()
    #expect(try first.lock() == .taken)
    // The inspector asks in this way whether there are locks.
    #expect(second.unlock())
    #expect(try second.lock() == .heldByAnother)
    first.unlock()
    #expect(try second.lock() == .taken)
  }

  @Test(
    "A weaker sync replaces one that is not offered, and never one that has failed",
    arguments: [(ENOTSUP, true), (EINVAL, true), (ENOTTY, true), (EIO, false), (EINTR, false)])
  func fallback(number: Int32, isReplaced: Bool) {
    var calls = 0
    func full() -> Int32 {
      errno = number
      return -1
    }
    func weak() -> Int32 {
      calls += 1
      return 0
    }
    let hasSucceeded = (try? SystemFile.call(full, ifNotOffered: weak)) != nil
    #expect(hasSucceeded == isReplaced)
    #expect(calls == (isReplaced ? 1 : 0))
  }

  @Test("A file system that cannot sync folders is named as the cause", .linux)
  func folderSync() {
    let error = #expect(throws: SystemError.self) { try SystemFile.syncFolder(at: "/proc") }
    #expect(error?.description == "the file system cannot sync folders")
  }

  @Test("A file system that states no size is not full", .linux)
  func noSize() throws {
    #expect(try #require(Volume(at: "/proc")).space?.free == nil)
    #expect(try #require(Volume(at: scratch.path)?.space?.free) > 0)
  }

  @Test("The birth of a file is what stat(1) says", .linux)
  func birth() throws {
    try scratch.openFile().writeAll([1])
    utimes(scratch.file, [timeval(), timeval()])
    let said = try Program.run("stat", ["-c", "%i %.9W", scratch.file]).output
    let numbers = said.split { !$0.isNumber }.compactMap { UInt64($0) }
    guard let birth = FileBirth(of: "file", in: scratch.openFolder()) else {
      return #expect(numbers[1] == 0)
    }
    #expect(numbers == [birth.inode, UInt64(birth.seconds), birth.nanoseconds])
  }

  @Test(
    "Where allocation is sparse or absent, a reserve is written in steps, and does not compress",
    arguments: [true, false])
  func written(isSparse: Bool) throws {
    let file = scratch.openFile()
    // Release 0.5.0 has left such a reserve on ZFS.
    try file.resize(to: 100_000)
    for expected in [40_000, 80_000, 100_000, 100_000] {
      try file.holdBlocks(for: 100_000, writingAtMost: 40_000) { file, size throws(SystemError) in
        guard isSparse else { throw SystemError(EOPNOTSUPP) }
        try file.resize(to: size)
      }
      #expect(scratch.bytes.count == expected)
    }
    let words = scratch.bytes.withUnsafeBytes { Set($0.bindMemory(to: UInt64.self)) }
    #expect(words.count == 12_500)
  }

  @Test("A reserve that the disk has no room for is not written")
  func full() {
    #expect(throws: SystemError(ENOSPC)) {
      try scratch.openFile().holdBlocks(for: 9_000, writingAtMost: 9_000) {
        _, _ throws(SystemError) in throw SystemError(ENOSPC)
      }
    }
    #expect(scratch.bytes.isEmpty)
  }
}
