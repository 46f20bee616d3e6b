import Foundation
import StockTools
import TestSupport
import Testing

/// That the metrics exist is checked where a page of them is at hand: `PrometheusTests.page`.
@Suite("Alerts and dashboard of the examples", .timeLimit(.minutes(5)))
struct MonitoringExamplesTests {
  @Test("Alerts fire for the metrics that they are made for, and for no others", .needs("promtool"))
  func alerts() throws {
    #expect(try Promtool.failures(ofCasesAt: MonitoringExamples.cases.path) == "")
  }

  @Test("Every alert has a case in which it fires")
  func cases() throws {
    let alerts = try MonitoringExamples.alertNames()
    #expect(!alerts.isEmpty)
    #expect(try alerts.subtracting(MonitoringExamples.firingAlertNames()) == [])
  }

  @Test("Prometheus understands every query of the dashboard", .needs("promtool"))
  func queries() throws {
    let rules = try MonitoringExamples.dashboardRules()
    #expect(rules.count > 20)
    #expect(try Promtool.complaints(aboutRules: rules.text) == "")
  }
}
