import AionCluster
import AionInspection
import AionLog
import AionModel
import Foundation
import Testing

@Suite("A directory that lacks the end of its log")
struct MissingEndTests {
  /// Several segments, and then the newest is gone.
  private func shop() throws -> Workshop {
    let shop = try Workshop()
    for number in 1...300 { try shop.write(Workshop.node(NodeID("node-\(number)"))) }
    shop.log?.close()
    let newest = try #require(try shop.names(in: "log").last { $0.hasSuffix(".log") })
    try FileManager.default.removeItem(at: shop.file("log/" + newest))
    return shop
  }

  @Test("Where it was written it is damage: verify, info and the next start say the same")
  func inPlace() throws {
    let shop = try shop()
    let data = try shop.data()
    let report = VerifyReport(try Examination(of: data), of: data)
    #expect(report.verdict == .damaged)
    #expect(report.findings.map(\.code) == ["segmentMissing"])
    #expect(report.findings.first?.isCovered == false)
    #expect(report.nextStart?.outcome == "refuses")
    let overview = try Overview(of: data)
    #expect(overview.verdict == .damaged)
    #expect(overview.nextStart.outcome == "refuses")
    #expect(overview.advice.first?.contains("delete nothing") == true)
    let lost = try #require(report.findings.first?.lost)
    let plan = try RepairPlan(for: data)
    #expect(plan.firstLost?.rawValue == lost.first)
    #expect(plan.last.rawValue == report.lastIndex)
  }

  @Test("A copy is incomplete: it names the entries, and the next start refuses it")
  func copy() throws {
    let shop = try shop()
    let path = shop.path + "-copy"
    defer { try? FileManager.default.removeItem(atPath: path) }
    try FileManager.default.copyItem(atPath: shop.path, toPath: path)
    let data = try DataDirectory(path: path)
    let report = VerifyReport(try Examination(of: data), of: data)
    #expect(report.verdict == .incomplete)
    #expect(report.lines.contains { $0.hasPrefix("missing") }, "\(report.lines)")
    let overview = try Overview(of: DataDirectory(path: path))
    #expect(overview.verdict == .incomplete)
    #expect(overview.nextStart.outcome == "refuses")
    #expect(overview.findings.last?.contains("to 300, which may") == true, "\(overview.findings)")
    #expect(overview.advice.first?.contains("again") == true)
  }

  @Test("A copy without any entry is none: it is damaged, and the next start refuses it")
  func emptied() throws {
    let shop = try shop()
    let path = shop.path + "-copy"
    defer { try? FileManager.default.removeItem(atPath: path) }
    try FileManager.default.copyItem(atPath: shop.path, toPath: path)
    for name in try shop.names(in: "log") {
      try FileManager.default.removeItem(atPath: path + "/log/" + name)
    }
    let data = try DataDirectory(path: path)
    let report = VerifyReport(try Examination(of: data), of: data)
    #expect(report.verdict == .damaged)
    #expect(report.nextStart?.outcome == "refuses")
    #expect(try Overview(of: DataDirectory(path: path)).verdict == .damaged)
  }

  @Test("What a running server begins while the log is read is not missing")
  func running() throws {
    let shop = try Workshop()
    for number in 1...150 { try shop.write(Workshop.node(NodeID("node-\(number)"))) }
    let data = try shop.data()
    let listed = try shop.names(in: "log")
    for number in 151...300 { try shop.write(Workshop.node(NodeID("node-\(number)"))) }
    // As if the segments had been listed before.
    let new = try shop.names(in: "log").filter { $0.hasSuffix(".log") && !listed.contains($0) }
    #expect(!new.isEmpty)
    let folder = try data.files.directory("log", creating: false)
    for name in new { try folder.remove(name) }
    let report = VerifyReport(try Examination(of: data), of: data)
    #expect(report.verdict == .clean, "\(report.lines)")
  }
}
