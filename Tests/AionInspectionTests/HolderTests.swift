import AionInspection
import Foundation
import TestSupport
import Testing

@Suite("Which process has a directory open")
struct HolderTests {
  private static let locks = """
    1: FLOCK  ADVISORY  WRITE 812 fe:00:1163682 0 EOF
    1: -> FLOCK  ADVISORY  WRITE 813 fe:00:1163682 0 EOF
    2: POSIX  ADVISORY  WRITE 814 fe:00:77 0 EOF
    3: FLOCK  ADVISORY  WRITE 815 00:2b:78 0 EOF
    """

  private static let mounts = """
    29 1 254:0 / / rw,relatime - ext4 /dev/vda rw
    31 29 0:43 /home /home rw - btrfs /dev/vdb rw,subvol=/home
    """

  @Test("A lock is known by the number of its file and the device, not by one of them")
  func places() throws {
    let locks = FileLocks(Self.locks)
    let disk = try #require(FileLocks.Mount("29", in: Self.mounts)).device
    let other = try #require(FileLocks.Mount("31", in: Self.mounts)).device
    #expect(locks.contains(1_163_682, on: disk))
    #expect(!locks.contains(1_163_682, on: other))
    #expect(locks.contains(78, on: other))
    #expect(!locks.contains(78, on: disk))
    #expect(!locks.contains(77, on: disk))
    #expect(FileLocks.Mount("2", in: Self.mounts) == nil)
  }

  @Test("The process that has opened a directory is named", .linux)
  func holder() throws {
    let shop = try Workshop()
    #expect(try shop.data().holder.name == "process \(ProcessInfo.processInfo.processIdentifier)")
  }

  @Test(
    "A holder is absent only if the list of locks would have it", .linux,
    arguments: [
      ("pid:[4026531836]", "ext4", Holder.absent), ("pid:[4026532201]", "ext4", .unknown),
      ("pid:[4026531836]", "nfs4", .unknown), ("pid:[4026531836]", "virtiofs", .unknown),
    ])
  func unseen(namespace: String, fileSystem: String, expected: Holder) throws {
    let shop = try Workshop()
    let proc = shop.path + "/proc"
    #expect(Holder(of: shop.path, proc: proc) == .unknown)
    let script = """
      mkdir -p "$0/self/ns" && cd "$0" && : >locks && ln -s "$1" self/ns/pid &&
      ln -s /proc/self/fdinfo self && sed "s/ - .*/ - $2 x rw/" /proc/self/mountinfo >self/mountinfo
      """
    try #require(Program.run("sh", ["-c", script, proc, namespace, fileSystem]).exitCode == 0)
    #expect(Holder(of: shop.path, proc: proc) == expected)
  }
}
