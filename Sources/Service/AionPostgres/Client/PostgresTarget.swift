package import AionFiles
package import AionRPC
import AionText

/// A PostgreSQL server and its login, written as a libpq connection string:
/// `host=10.0.0.7 user=aion passfile=/etc/aiond/pgpass sslmode=verify-full sslrootcert=ca.pem`.
package struct PostgresTarget: Hashable, Sendable {
  /// libpq's `sslmode`.
  package enum Protection: String, CaseIterable, Hashable, Sendable {
    case disable
    /// TLS if the server supports it.
    case prefer
    case require
    case verifyAuthority = "verify-ca"
    case verifyHost = "verify-full"
  }

  /// Tried in order. A host that begins with `/` is the directory of a Unix socket.
  package let addresses: [Address]
  package let user: String
  package let database: String
  package let protection: Protection
  /// The PEM file with the certificate authority.
  package let authority: String?
  /// A file in the format of `~/.pgpass`. It is read at each login.
  package let passwordFile: String?
  private let givenPassword: String?

  package init(_ text: String) throws(ConnectionStringFault) {
    var given: [String: String] = [:]
    for (name, value) in try Self.parameters(in: text) {
      guard Self.names.contains(name) else {
        // The word may be the rest of an unquoted password, so the error must not repeat it.
        guard given["password"] == nil else { throw .notAList }
        throw ConnectionStringFault(
          "there is no parameter \"\(name)\"; there are " + Self.names.joined(separator: ", "))
      }
      given[name] = value
    }
    guard let hosts = given["host"], !hosts.isEmpty else { throw .missing("host") }
    guard let user = given["user"], !user.isEmpty else { throw .missing("user") }
    addresses = try Self.addresses(hosts, ports: given["port"] ?? "")
    self.user = user
    database = given["dbname"] ?? "postgres"
    givenPassword = given["password"]
    passwordFile = given["passfile"]
    authority = given["sslrootcert"]
    let mode = given["sslmode"] ?? Protection.prefer.rawValue
    guard let protection = Protection(rawValue: mode) else {
      let modes = Protection.allCases.map(\.rawValue).joined(separator: ", ")
      throw ConnectionStringFault("sslmode is one of \(modes)")
    }
    // As in libpq, `require` with a root certificate means `verify-ca`.
    self.protection = protection == .require && authority != nil ? .verifyAuthority : protection
    let verifies = [.verifyAuthority, .verifyHost].contains(self.protection)
    if verifies, authority == nil {
      throw ConnectionStringFault("sslmode=\(mode) needs sslrootcert, the authority's certificate")
    }
  }

  private static let names = [
    "host", "port", "user", "password", "passfile", "dbname", "sslmode", "sslrootcert",
  ]

  private static func addresses(
    _ hosts: String, ports: String
  ) throws(ConnectionStringFault) -> [Address] {
    let list = { (text: String) in
      text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    }
    let (hosts, ports) = (list(hosts), list(ports))
    guard hosts.count <= 8, !hosts.contains("") else {
      throw ConnectionStringFault("host is a name or an address, or up to 8 with commas")
    }
    guard ports.count == 1 || ports.count == hosts.count else {
      throw ConnectionStringFault("there are \(hosts.count) hosts and \(ports.count) ports")
    }
    var addresses: [Address] = []
    for (place, host) in hosts.enumerated() {
      let text = ports.count == 1 ? ports[0] : ports[place]
      guard let port = text.isEmpty ? 5_432 : UInt16(text), port > 0 else {
        throw ConnectionStringFault("port is a number from 1 to 65535")
      }
      addresses.append(Address(host: host, port: Int(port)))
    }
    return addresses
  }
}

/// An error in a connection string.
package struct ConnectionStringFault: Error, Hashable, Sendable, CustomStringConvertible {
  package let description: String

  fileprivate init(_ description: String) { self.description = description }

  /// Does not quote the text, which may be part of a password.
  fileprivate static let notAList = ConnectionStringFault(
    "it is a list of name=value; a value with blanks stands in quotes: password='a b'")

  fileprivate static func missing(_ name: String) -> ConnectionStringFault {
    ConnectionStringFault(
      "\(name)= is missing, as in: host=10.0.0.7 user=aion passfile=/etc/aiond/pgpass")
  }
}

// MARK: - Parsing

extension PostgresTarget {
  /// Parses `name = value` pairs separated by white space. A quoted value may contain white space,
  /// and a backslash escapes the next character.
  private static func parameters(
    in text: String
  ) throws(ConnectionStringFault) -> [(name: String, value: String)] {
    var parameters: [(name: String, value: String)] = []
    var rest = text[...].drop(while: \.isWhitespace)
    while !rest.isEmpty {
      let name = rest.prefix { $0 != "=" && !$0.isWhitespace }
      rest = rest[name.endIndex...].drop(while: \.isWhitespace)
      guard rest.first == "=", !name.isEmpty, name.allSatisfy({ $0.isLetter || $0 == "_" }) else {
        throw .notAList
      }
      rest = rest.dropFirst().drop(while: \.isWhitespace)
      parameters.append((String(name), try value(&rest)))
      rest = rest.drop(while: \.isWhitespace)
    }
    return parameters
  }

  private static func value(_ rest: inout Substring) throws(ConnectionStringFault) -> String {
    let isQuoted = rest.first == "'"
    if isQuoted { rest.removeFirst() }
    var value = ""
    while let character = rest.first, isQuoted || !character.isWhitespace {
      rest.removeFirst()
      if isQuoted, character == "'" { return value }
      guard character == "\\" else {
        value.append(character)
        continue
      }
      if let escaped = rest.popFirst() { value.append(escaped) }
    }
    if isQuoted { throw ConnectionStringFault("a quote is not closed") }
    return value
  }
}

// MARK: - The password

extension PostgresTarget {
  /// The password for one of the addresses, or nil if there is none.
  ///
  /// - Throws: If the password file cannot be read.
  package func password(at address: Address) throws(TextFileFault) -> String? {
    if let givenPassword { return givenPassword }
    guard let passwordFile else { return nil }
    for line in try TextFile.lines(of: passwordFile, atMost: TextFile.listLimit)
    where !line.isRemark {
      let fields = Self.fields(of: line.text)
      let own = [address.host, "\(address.port)", database, user]
      guard fields.count == 5, zip(fields, own).allSatisfy({ $0 == "*" || $0 == $1 }) else {
        continue
      }
      return fields[4]
    }
    return nil
  }

  /// `host:port:database:user:password`, as in `~/.pgpass`.
  private static func fields(of line: String) -> [String] {
    var fields = [""]
    var isEscaped = false
    for character in line {
      if !isEscaped, character == "\\" {
        isEscaped = true
        continue
      }
      if !isEscaped, character == ":", fields.count < 5 {
        fields.append("")
      } else {
        fields[fields.count - 1].append(character)
      }
      isEscaped = false
    }
    return fields
  }
}
