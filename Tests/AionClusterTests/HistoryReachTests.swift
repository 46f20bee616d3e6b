import AionCluster
import AionInspection
import Testing

@Suite("How far back the history reaches")
struct HistoryReachTests {
  @Test("It begins with the first entry, and after an erasure behind the snapshot")
  func reach() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open(DurableConfiguration(preallocation: .zero))
    for key in 0..<5 as Range<UInt8> {
      try await plane.putMetadata([key], value: [key])
      try await plane.compact()
    }
    let before = try Overview(of: DataDirectory(path: folder.path))
    #expect(before.history?.firstIndex == 1)
    #expect(before.lines.contains("            and 2 older ones"))
    let index = try await plane.compact(erasingHistory: true)
    await plane.close()
    let after = try Overview(of: DataDirectory(path: folder.path))
    #expect(after.history?.firstIndex == index.next.rawValue)
    #expect(after.history?.since == after.snapshots.first?.createdAt)
  }
}
