import AionCatalog
import AionModel
import AionRPC
import AionText
package import NIOHTTP1

/// The answer to a request.
package struct Reply: Sendable {
  var status: Int
  package var headers: HTTPHeaders
  var body: ReplyBody
  /// Its part of the budget for answers, if it has taken one.
  var share: BudgetShare?
  /// Sends what follows the body, if the answer is a stream.
  var rest: ReplyStream.Rest?

  /// The console shows names that clients have chosen. Should one escape its quoting, the browser
  /// still runs no inline script, and sends nothing elsewhere.
  private static let policy =
    "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; img-src 'self'; "
    + "form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

  package init(_ status: Int = 200, type: String, _ body: [UInt8]) {
    self.status = status
    self.body = ReplyBody(body)
    headers = [
      // A cached answer would be a stale read, and would outlive a withdrawn credential.
      "content-type": type, "cache-control": "no-store", "x-content-type-options": "nosniff",
      "cross-origin-resource-policy": "same-origin",
    ]
    if type.hasPrefix("text/html") {
      headers.add(name: "content-security-policy", value: Self.policy)
    }
  }

  init(_ status: Int = 200, type: String = "application/json", json: JSONValue) {
    var bytes: [UInt8] = []
    json.write(to: &bytes)
    bytes.append(UInt8(ascii: "\n"))
    self.init(status, type: type, bytes)
  }
}

/// A refusal, as a problem document (RFC 9457).
struct Problem: Error {
  var status: Int
  var sqlState: String
  var message: String
  var headers = HTTPHeaders()

  init(_ status: Int, _ sqlState: String, _ message: String, headers: HTTPHeaders = [:]) {
    (self.status, self.sqlState, self.message, self.headers) = (status, sqlState, message, headers)
  }

  static let unavailable = Problem(
    503, "57P03", "this member is starting or closing; ask another one")

  static func invalid(_ message: String) -> Problem { Problem(400, "22023", message) }
  static func missing(_ subject: String) -> Problem {
    Problem(404, "42704", "there is no \(subject)")
  }

  init(_ error: any Error) {
    if let problem = error as? Problem {
      self = problem
    } else if let refusal = error as? ClusterError {
      self.init(Self.status(of: refusal), refusal.sqlState, refusal.withAdvice.message)
      if status == 429 { headers.add(name: "retry-after", value: "1") }
    } else {
      self.init(400, "08P01", "the request cannot be read")
    }
  }

  /// The status tells a client whether to repeat the request. After 503 nothing was done, and
  /// another attempt may succeed. After 504 the write may have taken effect.
  private static func status(of error: ClusterError) -> Int {
    // Before the codes, because a code alone does not show that the outcome is open.
    if error.leavesChangeOpen { return 504 }
    return switch error.sqlState {
    case "22023", "42602", "42622", "54000", "ZA003", "ZA004": 400
    case "42501": 403
    case "3D000", "42704", "ZA001", "ZA008": 404
    case "72000": 410
    case "53300": 429
    case "08001", "25006", "53000", "53100", "57P01": 503
    default: 409
    }
  }

  static let form = Form<Problem>.shape("Problem") {
    Property("title", .text) { HTTPResponseStatus(statusCode: $0.status).reasonPhrase }
    Property("status", .count) { $0.status }
    Property("sqlState", .text, "Stable across releases.") { $0.sqlState }
    Property("detail", .text, "The message, for people.") { $0.message }
  }

  /// For a person at a browser, which may have no right to the style sheet.
  var page: Reply {
    let advice = status == 401 ? "Reload the page, and give your token as the password." : ""
    let html: HTML = """
      <!DOCTYPE html><html lang="en"><head><meta charset="utf-8"><title>aion-cluster</title></head>
      <body><h1>The console cannot be shown</h1><p>\(message)</p><p>\(advice)</p></body></html>
      """
    var reply = Reply(status, type: "text/html; charset=utf-8", Array(html.text.utf8))
    reply.headers.add(contentsOf: headers)
    return reply
  }

  var reply: Reply {
    var reply = Reply(status, type: "application/problem+json", json: Self.form.write(self))
    reply.headers.add(contentsOf: headers)
    return reply
  }
}
