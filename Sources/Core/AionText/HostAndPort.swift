extension String {
  /// The parts of `host:port` or `[::1]:port`; nil without a host, or without a port up to 65535.
  package var hostAndPort: (host: String, port: Int)? {
    guard let colon = lastIndex(of: ":"), let port = UInt16(self[index(after: colon)...]) else {
      return nil
    }
    var host = self[..<colon]
    if host.hasPrefix("["), host.hasSuffix("]") {
      host = host.dropFirst().dropLast()
    } else if host.contains(":") {
      return nil
    }
    return host.isEmpty ? nil : (String(host), Int(port))
  }
}
