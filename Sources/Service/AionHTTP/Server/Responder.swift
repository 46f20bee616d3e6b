import AionModel
import AionRPC
import AionText
import HTTPTypes
import HummingbirdCore
import NIOCore
import Synchronization

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// Checks where a request comes from and who sends it, and passes it to its route.
final class Responder: Sendable {
  let keyring: Keyring
  private let hosts: Set<String>
  private let waiting: WaitingRoom
  private let source = Mutex<(any APISource)?>(nil)

  init(_ keyring: Keyring, hosts: [String], connections: Int) {
    self.keyring = keyring
    self.hosts = Set((hosts + ["localhost"]).map { $0.lowercased() })
    waiting = WaitingRoom(places: max(1, connections / 2))
  }

  func attach(_ source: (any APISource)?) { self.source.withLock { $0 = source } }

  func reply(to request: HummingbirdCore.Request, from peer: Peer) async -> Reply {
    do {
      let target = try Target(request.head.path ?? "")
      try checkOrigin(of: request.head, to: target, isEncrypted: peer.isEncrypted)
      let client = try await identify(request.head, from: peer, for: target)
      guard let source = source.withLock({ $0 }) else {
        throw Problem(503, "57P03", "this member is starting or closing; ask another one")
      }
      var reply: Reply
      do { reply = try await answer(request, to: target, of: client, by: source) } catch {
        reply = Problem(error).reply
      }
      reply.head.headerFields[.cluster] = "\(source.cluster)"
      return reply
    } catch {
      return Problem(error).reply
    }
  }

  private func answer(
    _ request: HummingbirdCore.Request, to target: Target, of client: ClientIdentity,
    by source: any APISource
  ) async throws -> Reply {
    if let wanted = request.headers[.cluster], wanted.lowercased() != "\(source.cluster)" {
      throw Problem(
        409, "08004",
        "this member belongs to cluster \(source.cluster), and the request names another")
    }
    let method = request.method == .head ? .get : request.method
    if method == .get, let reply = await page(at: target, for: client, by: source) { return reply }
    let (route, parameter) = try Route.find(method, target.path)
    guard client.role >= route.role else {
      throw Problem(
        403, "42501", "this needs the role \(route.role), and the client is a \(client.role)")
    }
    let body = route.hasBody ? try await body(of: request) : []
    let fields = try Fields(body: body, texts: target.query + parameter)
    let handler = try route.prepare(fields)
    try fields.finish()
    var call = Call(source: source, client: client, waiting: waiting)
    call.once = request.headers[.idempotencyKey].map {
      (Array($0.utf8), TableRouting.hash(of: Array("\(method) \(target.text) ".utf8) + body))
    }
    return Reply(json: try await handler(call))
  }

  private func page(
    at target: Target, for client: ClientIdentity, by source: any APISource
  ) async -> Reply? {
    if target.path == "/" {
      var reply = Reply(303, type: "text/plain", Array("see /console and /v1/openapi.json\n".utf8))
      reply.head.headerFields[.location] = "/console"
      return reply
    }
    if target.path == "/v1/openapi.json" {
      return Reply(type: "application/json", Array(OpenAPI.text.utf8))
    }
    if let asset = ConsoleAsset.all[target.path] {
      return Reply(type: asset.type, Array(asset.text.utf8))
    }
    guard target.isOfConsole else { return nil }
    let view = await source.view(
      target.text, within: .seconds(target["forecast"] ?? target["plan"] == nil ? 3 : 60),
      for: client)
    return Reply(view.status, type: "text/html; charset=utf-8", Array(view.html.utf8))
  }

  private func body(of request: HummingbirdCore.Request) async throws -> [UInt8] {
    // No form of a web page can send this type, and a script needs our consent first.
    let type = request.headers[.contentType]?.prefix { $0 != ";" && $0 != " " }
    guard type?.lowercased() == "application/json" else {
      throw Problem(415, "22023", "send the header Content-Type: application/json")
    }
    let tooLong = Problem(
      413, "54000", "a body may take \(ByteCount(APILimits.body))", headers: [.connection: "close"])
    guard request.headers[.contentLength].flatMap({ Int($0) }) ?? 0 <= APILimits.body else {
      throw tooLong
    }
    var bytes: [UInt8] = []
    let end = ContinuousClock.now + APILimits.silence
    for try await part in request.body {
      bytes += part.readableBytesView
      guard bytes.count <= APILimits.body else { throw tooLong }
      guard .now < end else {
        throw Problem(408, "57014", "the body comes too slowly", headers: [.connection: "close"])
      }
    }
    return bytes
  }
}

// MARK: - Who asks

extension Responder {
  /// A browser has the rights of its machine and its user, whatever page it shows.
  private func checkOrigin(of head: HTTPRequest, to target: Target, isEncrypted: Bool) throws {
    let authority = head.authority?.lowercased() ?? ""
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
    let isForeign = head.headerFields[.origin].map { origin in
      !["http", "https"].contains { "\($0)://\(authority)" == origin.lowercased() }
    }
    let site = head.headerFields[.fetchSite] ?? "none"
    // A link may lead to the console.
    guard isForeign != true,
      ["none", "same-origin"].contains(site) || target.isOfConsole || target.path == "/"
    else {
      throw Problem(403, "42501", "web pages from elsewhere may not use this interface")
    }
  }

  private func identify(
    _ head: HTTPRequest, from peer: Peer, for target: Target
  ) async throws -> ClientIdentity {
    // A browser asks its user only for Basic. The token is the password.
    let challenge: HTTPFields = [
      .wwwAuthenticate: (target.path.hasPrefix("/v1/") ? "Bearer" : "Basic") + " realm=\"aion\""
    ]
    let token = try head.headerFields[.authorization].map { header in
      guard let token = Self.token(in: header) else {
        throw Problem(401, "28000", "write Authorization: Bearer TOKEN", headers: challenge)
      }
      return token
    }
    let certificate = try await peer.certificate()
    do throws(HelloRefusal) {
      return try keyring.current.client(
        at: peer.address, token: token, certificate: certificate, verifiedBy: peer.authorities)
    } catch {
      throw Problem(401, "28000", "\(error)", headers: challenge)
    }
  }

  private static func token(in header: String) -> String? {
    let words = header.split(separator: " ")
    guard words.count == 2 else { return nil }
    if words[0].lowercased() == "bearer" { return String(words[1]) }
    guard words[0].lowercased() == "basic", let pair = Data(base64Encoded: String(words[1])),
      let colon = pair.firstIndex(of: UInt8(ascii: ":"))
    else { return nil }
    return String(decoding: pair[(colon + 1)...], as: UTF8.self)
  }
}
