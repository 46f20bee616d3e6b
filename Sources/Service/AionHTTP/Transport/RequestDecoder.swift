import NIOCore
import NIOHTTP1

/// NIO's parser of requests, for a server that declines every offer of another protocol.
///
/// After such an offer that parser stops, and keeps all further bytes for the next protocol. Java's
/// client and `curl --http2` make the offer with every request.
final class RequestDecoder: ByteToMessageDecoder {
  typealias InboundOut = HTTPServerRequestPart

  private enum Mode { case parsing, stopped, discarding }

  private var parser = RequestDecoder.makeParser()
  private var mode = Mode.parsing

  private static func makeParser() -> HTTPRequestDecoder {
    var limits = NIOHTTPDecoderLimitConfiguration()
    limits.maxHeaderFieldSize = APILimits.head
    limits.maxHeaderListSize = APILimits.head
    limits.maxHeaderFieldCount = 100
    return HTTPRequestDecoder(limitConfiguration: limits)
  }

  /// Call it when the end of a request arrives that has `offersUpgrade`.
  func declineUpgrade() { if mode == .parsing { mode = .stopped } }

  /// Drops all further bytes of the connection.
  func discardRest() { mode = .discarding }

  func decode(context: ChannelHandlerContext, buffer: inout ByteBuffer) throws -> DecodingState {
    guard mode != .discarding else {
      buffer.moveReaderIndex(forwardBy: buffer.readableBytes)
      return .needMoreData
    }
    do { _ = try parser.decode(context: context, buffer: &buffer) } catch {
      // After a thrown error, NIO would keep the bytes that follow.
      mode = .discarding
      context.fireErrorCaught(error)
    }
    if mode == .parsing { return .needMoreData }
    if mode == .stopped {
      parser.decoderRemoved(context: context)
      parser = Self.makeParser()
      parser.decoderAdded(context: context)
      mode = .parsing
    }
    return .continue
  }

  func decodeLast(
    context: ChannelHandlerContext, buffer: inout ByteBuffer, seenEOF: Bool
  ) -> DecodingState { .needMoreData }

  func decoderAdded(context: ChannelHandlerContext) { parser.decoderAdded(context: context) }
  func decoderRemoved(context: ChannelHandlerContext) { parser.decoderRemoved(context: context) }
}

extension HTTPRequestHead {
  /// Whether NIO's parser certainly stops after this request.
  var offersUpgrade: Bool {
    headers["upgrade"].contains { !$0.isEmpty }
      && headers["connection"].contains {
        $0.lowercased().split(separator: ", ").contains("upgrade")
      }
  }

  /// Whether the connection ends after the answer. It does if the parser may or may not have
  /// stopped, because a new parser could then begin in the middle of a request.
  var isLast: Bool {
    !isKeepAlive || method == .CONNECT || headers.contains(name: "upgrade") && !offersUpgrade
  }

  /// The request with only path and query in its target. The host of a target such as
  /// `http://host/v1/nodes` replaces the header `Host` (RFC 9112, 3.2.2).
  var inOriginForm: HTTPRequestHead {
    guard uri.utf8.first != UInt8(ascii: "/"),
      let scheme = ["http://", "https://"].first(where: uri.lowercased().hasPrefix)
    else { return self }
    let rest = uri.utf8.dropFirst(scheme.utf8.count)
    let authority = rest.prefix { !"/?".utf8.contains($0) }
    let path = rest[authority.endIndex...]
    var head = self
    head.uri = (path.first == UInt8(ascii: "/") ? "" : "/") + String(decoding: path, as: UTF8.self)
    head.headers.replaceOrAdd(name: "host", value: String(decoding: authority, as: UTF8.self))
    return head
  }

  /// All values of a header, as one; nil without the header.
  subscript(header name: String) -> String? {
    let values = headers[name]
    return values.isEmpty ? nil : values.joined(separator: ", ")
  }
}
