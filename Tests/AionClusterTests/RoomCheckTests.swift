import AionCluster
import Testing

@Suite("A room for metadata that the member could not hold")
struct RoomCheckTests {
  private func objection(toGiB room: Int, memory: Int, disk: Int) -> String? {
    let usage = DiskUsage(used: .gibibytes(1), free: .gibibytes(disk - 1))
    return RoomCheck(memory: .gibibytes(memory), disk: usage).objection(to: .gibibytes(room))
  }

  @Test("It names what is too small, and what is needed")
  func words() {
    #expect(objection(toGiB: 2, memory: 8, disk: 12) == nil)
    #expect(
      objection(toGiB: 2, memory: 5, disk: 12)
        == "a room of 2 GiB for metadata, with a backup, needs 6 GiB of memory, and it has 5 GiB. "
        + "Give it more, or lower the room")
    #expect(objection(toGiB: 2, memory: 8, disk: 9)?.contains("needs 12 GiB of disk") == true)
  }

  @Test("A small machine with the default room is not warned")
  func standard() {
    #expect(
      RoomCheck(memory: .mebibytes(64), disk: nil).objection(to: Limits.metadataLength) == nil)
  }
}
