import AionCatalog
import AionModel
import AionRPC
import ArgumentParser

struct Certificates: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "certs",
    abstract: "Make, rotate and revoke a CA and its certificates.",
    discussion: """
      All files are in one directory: ca.pem and ca.key, replica-NAME.pem and .key for members of \
      the group, node-NAME.pem and .key, client-NAME.pem and .key, and revoked.txt. Only their \
      owner can read keys, and no key is overwritten. Keep ca.key away from the servers: with it, \
      anybody can make a certificate for any role.

      See Docs/Operating/Security.md.
      """,
    subcommands: [
      CA.self, Replica.self, Node.self, Client.self, Renew.self, Revoke.self, List.self,
    ])

  /// The days for which a certificate may be valid.
  static let days = 1...36_500

  static func check(days count: Int) throws {
    guard days.contains(count) else {
      throw ValidationError("--days is \(days.lowerBound) to \(days.upperBound)")
    }
  }

  /// The options that all commands for making a certificate have.
  struct Making: ParsableArguments {
    @Option(
      name: .shortAndLong, help: "The directory with the files.", completion: .directory)
    var directory = "certs"

    @Option(help: "The kind of key.")
    var keyType = CertificateOrder.KeyType.p256

    @Option(
      help: ArgumentHelp(
        """
        The start of its validity, 1950 to 2149, such as 2026-03-01 or 2026-03-01T12:00:00Z \
        (default: an hour ago, because clocks differ).
        """, valueName: "time"))
    var notBefore: StartTime?

    @OptionGroup var printing: Printing

    /// - Parameter days: The length of its validity.
    func make(
      _ holder: CertificateOrder.Holder, named name: String, at hosts: [CertificateHost] = [],
      days: Int
    ) throws {
      try Certificates.check(days: days)
      let usual = (notBefore?.time ?? .now).validity(days: days)
      let order = CertificateOrder(
        holder: holder, name: name, hosts: hosts, key: keyType,
        valid: (notBefore?.time ?? usual.lowerBound)...usual.upperBound)
      let folder = CertificateFolder(path: directory)
      let certificate = try Certificates.explained {
        () throws(CertificateFault) in try order.make(in: folder)
      }
      printing.print(sheet(of: certificate, order, in: folder))
    }

    private func sheet(
      of certificate: Certificate, _ order: CertificateOrder, in folder: CertificateFolder
    ) -> Sheet {
      var sheet = Sheet("holder", "certificate", "key", "authority", "hosts", "until")
      sheet.add(
        .text(order.isAuthority ? "authority" : "\(certificate.claims)"),
        .text(folder.certificate(order.fileName)), .text(folder.key(order.fileName)),
        .text(folder.authority.certificate), .list(certificate.hosts),
        .text(certificate.notAfter.day))
      return sheet
    }
  }

  /// Prints a fault, and exits with 1.
  static func explained<Result>(
    _ body: () throws(CertificateFault) -> Result
  ) throws -> Result {
    do throws(CertificateFault) { return try body() } catch { throw refusal(error) }
  }

  static func refusal(_ fault: CertificateFault) -> ExitCode {
    Message.print("aionctl: \(fault)")
    return ExitCode(1)
  }
}

extension CertificateOrder.KeyType: ExpressibleByArgument {}
extension CertificateOrder.Role: ExpressibleByArgument {}
extension CertificateOrder.NodeRole: ExpressibleByArgument {}

// MARK: - Making

extension Certificates {
  struct CA: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "ca",
      abstract: "Make the CA that certifies the others.")

    @Option(help: "The CA's name (default: a new random one).")
    var name: CertificateName?

    @Option(help: "Days for which it is valid.") var days = 3_650
    @OptionGroup var making: Making

    func run() async throws {
      // The random part tells authorities apart that would otherwise have the same name.
      let mark = String(UInt32.random(in: 0...UInt32.max), radix: 36)
      try making.make(.authority, named: name?.text ?? "aion-authority-\(mark)", days: days)
    }
  }

  struct Replica: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "replica",
      abstract: "Make a certificate for a member of the group: for aiond --name NAME.",
      discussion: """
        Only the member with this name can use it, as a server and for connections to other \
        members. A process that has it can join the group.
        """,
      aliases: ["member"])

    @Argument(help: "The member's name.") var name: CertificateName

    @Option(
      help: ArgumentHelp(
        "A name or address by which others connect to it; repeat it for more.", valueName: "host"))
    var host: [CertificateHost] = CertificateHost.loopback

    @Option(help: "Days for which it is valid.") var days = 365
    @OptionGroup var making: Making

    func run() async throws {
      try making.make(.replica, named: name.text, at: host, days: days)
    }
  }

  struct Node: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "node",
      abstract: "Make a certificate for a node of the database.",
      discussion: """
        With it, the agent can register only the node with this name, and send heartbeats only for \
        that node. It also serves as the server certificate for executing query fragments.

        With the role node, its holder reads the catalog without the hashes of passwords, and \
        changes only its own node. Give --role writer to a node that also creates tables, decides \
        transactions, or sends fragments to other nodes.
        """)

    @Argument(help: "The node's name.") var name: CertificateName
    @Option(help: "Its role, which says what it may do.")
    var role = CertificateOrder.NodeRole.node

    @Option(
      help: ArgumentHelp(
        "A name or address by which others connect to it; repeat it for more.", valueName: "host"))
    var host: [CertificateHost] = CertificateHost.loopback

    @Option(help: "Days for which it is valid.") var days = 365
    @OptionGroup var making: Making

    func run() async throws {
      try making.make(.node(role), named: name.text, at: host, days: days)
    }
  }

  struct Client: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "client",
      abstract: "Make a certificate for a client: for aionctl, or an application.",
      discussion: """
        With the role keys, end each prefix with a separator; bill covers bill/, not billing/. A \
        prefix is not a pattern or a list, and takes no quotes, so app/* and app/,plans/ are \
        rejected. If your keys have such a character, write * as \\x2a, a comma as \\x2c, and the \
        quotes as \\x22 and \\x27. The commas in a key of parts, as in sales,/ need no escape. The \
        same rules apply in a token file, where you also write a blank as \\x20.

        If a certificate from your own CA names keys and another role, the other role applies. The \
        port for PostgreSQL does not accept the role keys, and asks for a password.
        """)

    @Argument(help: "The client's name.") var name: CertificateName
    @Option(
      help: """
        Its role. A monitor is a reader without the hashes of passwords. The role keys may use \
        only the keys under --read and --write.
        """)
    var role: CertificateOrder.Role
    @Option(help: .init("A prefix that it may read; repeat it for more.", valueName: "prefix"))
    var read: [String] = []
    @Option(help: .init("A prefix that it may read and write.", valueName: "prefix"))
    var write: [String] = []
    @Option(help: "Days for which it is valid.") var days = 365
    @OptionGroup var making: Making

    func validate() throws {
      guard (role == .keys) == !(read + write).isEmpty else {
        throw ValidationError(
          role == .keys
            ? "the role keys needs --read or --write" : "--read and --write need --role keys")
      }
      _ = try rights()
    }

    func run() async throws {
      let holder: CertificateOrder.Holder = role == .keys ? .keys(try rights()) : .client(role)
      try making.make(holder, named: name.text, days: days)
    }

    private func rights() throws -> KeyRights {
      func prefix(_ text: String) throws -> [UInt8] {
        if let mistake = KeyRights.mistake(inPrefix: text) { throw ValidationError(mistake) }
        let bytes = try [UInt8](argument: text)
        guard (1...Limits.metadataKeyLength.bytes).contains(bytes.count) else {
          throw ValidationError("a prefix has 1 to \(Limits.metadataKeyLength.bytes) bytes")
        }
        return bytes
      }
      return KeyRights(readable: try read.map(prefix), writable: try write.map(prefix))
    }
  }
}
