import AionRPC
import NIOHTTP1

extension HTTPRequestHead {
  /// A browser has the rights of its machine and its user, whatever page it shows. So without these
  /// checks any web page could write to a member on loopback.
  func checkOrigin(to target: Target, among hosts: Set<String>, isEncrypted: Bool) throws {
    let authority = self[header: "host"]?.lowercased() ?? ""
    let host = Address(authority)?.host ?? Address("\(authority):80")?.host ?? ""
    // Any site can have its name resolved to this address. With TLS it has no certificate for that.
    guard isEncrypted || hosts.contains(host) || Address(host: host, port: 0).tlsName == nil else {
      throw Problem(
        403, "42501",
        """
        this member does not go by the name in the header Host; use its address, or add the name \
        to the setting api_hosts
        """
      )
    }
    let isForeign = self[header: "origin"].map { origin in
      !["http", "https"].contains { "\($0)://\(authority)" == origin.lowercased() }
    }
    let site = self[header: "sec-fetch-site"] ?? "none"
    // A link from another site may lead to the console, which only reads.
    guard isForeign != true,
      ["none", "same-origin"].contains(site) || target.isOfConsole || target.path == "/"
    else {
      throw Problem(403, "42501", "web pages from elsewhere may not use this interface")
    }
  }

  /// Refuses headers that change the meaning of a request, and that no route heeds. Ignoring a
  /// condition would turn a conditional write into an unconditional one.
  func checkHeaders() throws {
    // A read may ignore `If-None-Match`: no answer has an entity tag that could match.
    let isRead = method == .GET || method == .HEAD
    let conditions = ["If-Match", "If-Unmodified-Since"] + (isRead ? [] : ["If-None-Match"])
    if let name = conditions.first(where: headers.contains(name:)) {
      throw Problem(
        400, "0A000",
        "the header \(name) is not supported; use \"expecting\" or \"expectedCatalogVersion\"")
    }
    if let name = ["Content-Range", "X-HTTP-Method-Override"].first(where: headers.contains(name:))
    {
      throw Problem(400, "0A000", "the header \(name) is not supported")
    }
    guard self[header: "content-encoding"]?.lowercased() ?? "identity" == "identity" else {
      throw Problem(415, "0A000", "send the body without a Content-Encoding")
    }
  }

  /// No form of a web page can send this type, and a script needs our consent first.
  func requireJSON() throws {
    let type = self[header: "content-type"]?.prefix { $0 != ";" && $0 != " " }
    guard type?.lowercased() == "application/json" else {
      throw Problem(415, "22023", "send the header Content-Type: application/json")
    }
  }
}
