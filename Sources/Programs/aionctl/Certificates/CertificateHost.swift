import ArgumentParser

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// A host name or address by which clients connect to the holder of a certificate.
struct CertificateHost: Hashable {
  let text: String
  /// Four or sixteen bytes; nil for a name.
  let address: [UInt8]?

  /// nil unless the text is an address or a DNS name; the first label may be `*`.
  init?(_ text: String) {
    self.text = text
    address = Self.address(text, of: AF_INET, size: 4) ?? Self.address(text, of: AF_INET6, size: 16)
    guard address != nil || text.wholeMatch(of: Self.dnsName) != nil else { return nil }
  }

  private static func address(_ text: String, of family: Int32, size: Int) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: size)
    return inet_pton(family, text, &bytes) == 1 ? bytes : nil
  }

  static let loopback = ["localhost", "127.0.0.1", "::1"].compactMap { Self($0) }

  private static var dnsName: Regex<Substring> {
    #/
      (?: \*\. )?
      (?: [A-Za-z0-9] (?: [A-Za-z0-9\-]{0,61} [A-Za-z0-9] )? \. )*
      [A-Za-z0-9] (?: [A-Za-z0-9\-]{0,61} [A-Za-z0-9] )?
    /#
  }
}

extension CertificateHost: ExpressibleByArgument {
  init?(argument: String) { self.init(argument) }
  var defaultValueDescription: String { text }
}
