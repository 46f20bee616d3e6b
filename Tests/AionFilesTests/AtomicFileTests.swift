import AionFiles
import Foundation
import Testing

@Suite("A file that is written in one step")
struct AtomicFileTests {
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  @Test("A replacement keeps the permissions, unless it names others")
  func permissions() throws {
    let file = AtomicFile(scratch.file, durability: .required)
    try file.replace(by: [1, 1])
    chmod(scratch.file, 0o664)
    try file.replace(by: [2])
    #expect(scratch.bytes == [2])
    #expect(scratch.status.st_mode & 0o777 == 0o664)
    try AtomicFile(scratch.file, mode: 0o600, durability: .required).replace(by: [3])
    #expect(scratch.status.st_mode & 0o777 == 0o600)
    #expect(scratch.names == ["file"])
  }

  @Test("Creating refuses a name that is taken, and leaves nothing behind")
  func taken() throws {
    let file = AtomicFile(scratch.file, durability: .required)
    try file.create(holding: [1])
    #expect(throws: SystemError(EEXIST)) { try file.create(holding: [2]) }
    #expect(scratch.bytes == [1])
    #expect(scratch.names == ["file"])
  }

  @Test("The unfinished file of a crash is no obstacle")
  func leftover() throws {
    let temporary = scratch.file + ".new"
    try Data([9, 9, 9]).write(to: URL(filePath: temporary))
    try AtomicFile(scratch.file, durability: .required, temporary: temporary).replace(by: [1])
    #expect(scratch.bytes == [1])
    #expect(scratch.names == ["file"])
  }

  @Test("A name may be as long as the system allows")
  func longName() throws {
    let name = String(repeating: "a", count: 255)
    try AtomicFile(scratch.path + "/" + name, durability: .required).replace(by: [1])
    #expect(scratch.names == [name])
  }
}
