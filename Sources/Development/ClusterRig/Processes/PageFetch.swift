/// Gets a page from a process on loopback. The timeout keeps a hanging process from blocking tests.
package enum PageFetch {
  /// - Returns: nil without an HTTP answer in two seconds.
  package static func get(_ path: String, port: Int) async -> (status: Int, text: String)? {
    await HTTPConnection.ask(HTTPConnection.request("GET", path), port: port, seconds: 2).map {
      ($0.status, $0.text)
    }
  }
}
