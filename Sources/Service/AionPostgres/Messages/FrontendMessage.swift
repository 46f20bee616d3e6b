package import AionSQL

/// A message from a client.
package enum FrontendMessage: Hashable, Sendable {
  // These precede the login and have no type byte.
  case tlsRequest
  case gssRequest
  case cancelRequest(ProcessKey)
  case startup(StartupMessage)

  /// A step of the login (`SASLInitialResponse`, `SASLResponse`).
  case authentication([UInt8])

  // The simple protocol.
  case query(String)

  // The extended protocol.
  case parse(name: String, text: String, types: [TypeID])
  case bind(Binding)
  case describe(Target)
  case execute(portal: String, maximumRows: Int)
  case close(Target)
  case flush
  case sync

  case copyData([UInt8])
  case copyDone
  case copyFail
  case functionCall
  case terminate

  /// A message that cannot be decoded. In the extended protocol, the session then ignores all
  /// messages up to the next `sync`.
  case malformed(PostgresError, isExtended: Bool)

  /// The object of `describe` and `close`.
  package enum Target: Hashable, Sendable {
    case statement(String)
    case portal(String)
  }
}

/// The credentials of a cancel request.
package struct ProcessKey: Hashable, Sendable {
  package var process: UInt32
  package var secret: UInt32

  package init(process: UInt32, secret: UInt32) {
    self.process = process
    self.secret = secret
  }
}

/// The first message of a client: role, database and settings.
package struct StartupMessage: Hashable, Sendable {
  /// The major version is 3.
  package var minorVersion: UInt16
  /// In the order in which the client sent them.
  package var parameters: [Parameter]

  package struct Parameter: Hashable, Sendable {
    package var name: String
    package var value: String

    package init(_ name: String, _ value: String) {
      self.name = name
      self.value = value
    }
  }

  package init(minorVersion: UInt16 = 0, parameters: [Parameter]) {
    self.minorVersion = minorVersion
    self.parameters = parameters
  }

  package subscript(name: String) -> String? { parameters.last { $0.name == name }?.value }
}

/// Values for the parameters of a prepared statement.
package struct Binding: Hashable, Sendable {
  package var portal: String
  package var statement: String
  /// An empty list means text. A single format applies to all values.
  package var formats: [ValueFormat]
  /// nil for null.
  package var values: [[UInt8]?]
  package var resultFormats: [ValueFormat]

  package init(
    portal: String = "", statement: String = "", formats: [ValueFormat] = [],
    values: [[UInt8]?] = [], resultFormats: [ValueFormat] = []
  ) {
    self.portal = portal
    self.statement = statement
    self.formats = formats
    self.values = values
    self.resultFormats = resultFormats
  }
}
