public import AionModel

/// The unit of transfer on a connection: a kind, the exchange that it belongs to, and a payload.
package struct Frame: Hashable, Sendable {
  package var kind: FrameKind
  /// Identifies a request and all answers to it; 0 outside of requests. A client counts up from 1
  /// on each connection.
  package var exchange: ExchangeID
  /// A message of Docs/schema/aion/v1/rpc.proto.
  package var payload: [UInt8]

  package init(_ kind: FrameKind, exchange: ExchangeID = 0, payload: [UInt8] = []) {
    self.kind = kind
    self.exchange = exchange
    self.payload = payload
  }
}

/// The kind of a frame's payload. The numbers are part of the protocol.
public enum FrameKind: UInt8, Hashable, Sendable, CaseIterable {
  /// The first frame of the caller: `Hello`.
  case hello = 1
  /// The first frame of the server: `Welcome`, or `HelloRefusal` and then the end.
  case welcome = 2
  case refusal = 3
  /// Asks whether the other side is alive; answered by `pong` with the same payload.
  case ping = 4
  case pong = 5

  /// From one member to another; only AionNode interprets it.
  case envelope = 16

  case request = 32
  /// The last, and mostly the only answer to a request.
  case response = 33
  /// One of several answers before the last one.
  case item = 34
  /// The caller no longer waits. This has no answer.
  case cancel = 35
  /// Allows the server to send more items: `Credit`.
  case credit = 36
}

/// Names a request on its connection.
@frozen
public struct ExchangeID: Identity {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }
}
