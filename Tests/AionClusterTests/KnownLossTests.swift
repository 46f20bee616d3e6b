import AionCluster
import AionInspection
import Foundation
import Testing

@Suite("A known loss never leads to reused ids")
struct KnownLossTests {
  private let folder: DataFolder
  private let state: ClusterSnapshot
  private let newest: String

  init() async throws {
    folder = try DataFolder()
    let plane = try await folder.open(.init(segmentSize: ByteCount(600), preallocation: .zero))
    for number in 0..<8 {
      _ = try await plane.createDatabase(.init(name: "d\(number)", owner: "a"))
    }
    await plane.close()
    state = plane.snapshot()
    newest = try #require(folder.contents().keys.filter { $0.hasSuffix(".log") }.max())
  }

  private func expectOnlyRestore(of lossy: DataFolder) async throws {
    try await lossy.expectRefusal(saying: "restore(_:into:)")
    let verification = try DirectoryReader(at: lossy.path).verify()
    #expect(!verification.isIntact)
    #expect(!verification.opens)
    let new = try DataFolder()
    #expect(try await !DurableControlPlane.restore(lossy.path, into: new.path).doubts.isEmpty)
    let plane = try await new.open()
    let created = try await plane.createDatabase(.init(name: "new", owner: "a"))
    await plane.close()
    #expect(state.database(created.id) == nil)
  }

  @Test("A copy without its end is refused, and can be restored")
  func missingEnd() async throws {
    try await expectOnlyRestore(of: try folder.copy(without: [newest, "spare.snap"]))
  }

  @Test("So is a log whose end only the spare snapshot shows to be missing")
  func endsBeforeSpare() async throws {
    try await expectOnlyRestore(of: try folder.copy(without: [newest, "reach"]))
  }

  @Test("So is a directory that was repaired with loss")
  func repaired() async throws {
    let data = try DataDirectory(path: try folder.copy(without: [newest, "spare.snap"]).path)
    let plan = try RepairPlan(for: data)
    let repaired = try DataFolder()
    try plan.write(from: data, into: repaired.path, acceptingLossFrom: plan.firstLost, now: .epoch)
    try await expectOnlyRestore(of: repaired)
  }

  @Test("A directory that has run since its loss opens")
  func ranSince() async throws {
    try Data("\(state.applied) 2026-03-01T12:30:05.250Z\n".utf8).write(
      to: folder.url("accepted-loss"))
    let plane = try await folder.open()
    await plane.close()
    #expect(!plane.recoveryReport.isCopy)
  }

  @Test(
    "A copy that has every write opens, and is a copy until it writes", arguments: [false, true])
  func intactCopy(needsSpare: Bool) async throws {
    let copy = try folder.copy(without: needsSpare ? [newest] : [])
    var strict = DurableConfiguration()
    strict.refusesCopies = true
    try await copy.expectRefusal(saying: "it is a copy", strict)
    let fault = await #expect(throws: NodeFault.self) { try await copy.open(strict) }
    #expect(fault?.isRefusedCopy == true)
    let plane = try await copy.open()
    await plane.close()
    #expect(plane.recoveryReport.isCopy)
    #expect(plane.snapshot().digest == state.digest)
    await #expect(throws: NodeFault.self) { try await copy.open(strict) }
    let writer = try await copy.open()
    try await writer.putMetadata([1], value: [])
    await writer.close()
    try await copy.open(strict).close()
  }

  @Test("A copy is noticed also when it is written over the files of its original")
  func putBack() async throws {
    let old = try folder.contents()
    try await folder.open().close()
    for (name, bytes) in old { try bytes.write(to: folder.url(name)) }
    let plane = try await folder.open()
    await plane.close()
    #expect(plane.recoveryReport.isCopy)
  }
}
