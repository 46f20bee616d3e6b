/// The response to a request for a page.
struct Page: Sendable {
  enum Status: Int {
    case ok = 200, notFound = 404, methodNotAllowed = 405, serviceUnavailable = 503
  }

  var status = Status.ok
  var type = "text/plain; charset=utf-8"
  var body: String
}
