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
  let isAddress: Bool

  /// nil unless the text is an address or a DNS name; the first label may be `*`.
  init?(_ text: String) {
    let address = [AF_INET, AF_INET6].lazy.compactMap { Self.address(text, of: $0) }.first
    guard address != nil || text.wholeMatch(of: Self.dnsName) != nil else { return nil }
    (self.text, isAddress) = (address ?? text, address != nil)
  }

  /// The address as it is read back from a certificate: `2001:db8::1` for `2001:DB8:0::1`.
  private static func address(_ text: String, of family: Int32) -> String? {
    var bytes = [UInt8](repeating: 0, count: 16)
    var letters = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
    guard inet_pton(family, text, &bytes) == 1,
      inet_ntop(family, bytes, &letters, socklen_t(INET6_ADDRSTRLEN)) != nil
    else { return nil }
    return String(decoding: letters.prefix { $0 != 0 }.map { UInt8($0) }, as: UTF8.self)
  }

  /// The host in the form that OpenSSL expects.
  var alternativeName: String { isAddress ? "IP:\(text)" : "DNS:\(text)" }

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
