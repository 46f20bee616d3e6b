import AionFiles
import Testing

@Suite("File systems that share a disk")
struct VolumeTests {
  @Test("Equal sizes prove nothing on a file system without subvolumes")
  func withoutSubvolumes() throws {
    try SystemFile.with("/dev", flags: 0) { #expect(!Volume.hasSubvolumes($0)) }
  }

  @Test(
    "They have the same size and nearly the same free space, or exactly the same free space",
    arguments: [
      (10_240, 4_000, true), (10_240, 3_990, true), (7_000, 4_000, true), (10_240, 3_000, false),
      (20_480, 3_990, false),
    ])
  func oneDisk(capacity: Int, free: Int, isShared: Bool) {
    #expect(Volume.isOneDisk((10_240 << 20, 4_000 << 20), (capacity << 20, free << 20)) == isShared)
  }
}
