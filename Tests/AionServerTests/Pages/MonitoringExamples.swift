import Foundation
import TestSupport

/// The alerts and the dashboard that operators may take over: Docs/Examples.
enum MonitoringExamples {
  private static let dashboard = Checkout.file("Docs/Examples/dashboard.json")
  private static let alerts = Checkout.file("Docs/Examples/alerts.yaml")
  /// What must fire for which metrics.
  static let cases = Checkout.file("fixtures/alerts/cases.yaml")

  /// Every metric of the service that they name.
  static func metrics() throws -> Set<String> {
    try [dashboard, alerts, cases].reduce(into: []) { names, file in
      names.formUnion(try words(#/\b(aion(?:db)?_\w+)/#, in: file))
    }
  }

  static func alertNames() throws -> Set<String> { try words(#/- alert: (\w+)/#, in: alerts) }

  /// Alerts that have a case in which they fire.
  static func firingAlertNames() throws -> Set<String> {
    try words(#/alertname: (\w+)\n +exp_alerts:/#, in: cases)
  }

  /// The dashboard's queries, each as a rule, for promtool to read.
  static func dashboardRules() throws -> (count: Int, text: String) {
    let queries = queries(in: try JSONSerialization.jsonObject(with: Data(contentsOf: dashboard)))
    let rules = queries.enumerated().map { number, query in
      // Grafana puts in the interval.
      [
        "record": "query:\(number)",
        "expr": query.replacingOccurrences(of: "$__rate_interval", with: "5m"),
      ]
    }
    // YAML is a superset of JSON.
    let file = ["groups": [["name": "dashboard", "rules": rules] as [String: Any]]]
    let text = try JSONSerialization.data(withJSONObject: file, options: .withoutEscapingSlashes)
    return (queries.count, String(decoding: text, as: UTF8.self))
  }

  private static func queries(in value: Any) -> [String] {
    switch value {
    case let fields as [String: Any]:
      fields.flatMap { name, value in
        (value as? String).map { name == "expr" ? [$0] : [] } ?? queries(in: value)
      }
    case let elements as [Any]: elements.flatMap(queries)
    default: []
    }
  }

  private static func words(
    _ pattern: Regex<(Substring, Substring)>, in file: URL
  ) throws -> Set<String> {
    Set(try String(contentsOf: file, encoding: .utf8).matches(of: pattern).map { String($0.1) })
  }
}
