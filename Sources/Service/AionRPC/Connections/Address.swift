import AionText

/// `host:port`; an IPv6 address is in brackets: `[::1]:7432`.
public struct Address: Hashable, Sendable, CustomStringConvertible {
  public var host: String
  public var port: Int

  public init(host: String, port: Int) {
    self.host = host
    self.port = port
  }

  /// nil for a text without a host, or whose port is not between 0 and 65535.
  public init?(_ text: String) {
    guard let (host, port) = text.hostAndPort else { return nil }
    self.init(host: host, port: port)
  }

  public var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
}
