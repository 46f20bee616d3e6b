import AionFiles
import AionOutput
import AionRPC
import AionServer
import AionText
import ArgumentParser
import Foundation
import StoreRig
import StoreService
import UnixSignals

struct NodeCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "node", abstract: "Run one node until standard input ends, or SIGTERM comes.",
    discussion: """
      The lines cut and join begin and end a partition from the other nodes. The lines hang, hang \
      SHARD-NUMBER, fail and slow MILLISECONDS make its engine sick, until the line heal.
      """)

  @Option(help: "The node's name.") var name: String
  @Option(help: "An existing directory for its data.") var directory: String
  @Option(help: "host:port to listen at.") var listen = "127.0.0.1:0"
  @Option(help: "host:port of a member of the control plane; may be repeated.") var server:
    [String] = []
  @Option(help: "Instead of --server, carry a member of this group: n1=host:port,n2=host:port,…")
  var founders: String?
  @Option(help: "host:port at which that member serves the console.") var api: String?
  @Option(help: "Its time to live, in seconds.") var ttl = 10
  @Option(
    help: ArgumentHelp(
      "A label of the node, such as zone=a; may be repeated.", valueName: "key=value"),
    transform: NodeAttributeConstraint.init(argument:))
  var attribute: [NodeAttributeConstraint] = []
  @Option(help: "The CA of the members' certificates. It turns TLS on.") var authority: String?
  @Option(help: "The node's certificate, from aionctl certs node.") var certificate: String?
  @Option(help: "The key of that certificate.") var key: String?
  @Option(help: "A file with a token, in place of a certificate.") var tokenFile: String?
  @Flag(help: "Send the token without TLS to other machines, too.")
  var insecureBeyondLoopback = false

  func validate() throws {
    guard (certificate == nil) == (key == nil), certificate == nil || authority != nil else {
      throw ValidationError("--certificate and --key go together, and need --authority")
    }
    guard founders == nil || authority == nil && tokenFile == nil else {
      throw ValidationError("--authority and --token-file go with --server")
    }
  }

  func run() async throws {
    let addresses = server.compactMap { Address($0) }
    guard addresses.count == server.count, Address(listen) != nil,
      server.isEmpty != (founders == nil)
    else {
      throw ValidationError("give --server or --founders; --server and --listen take host:port")
    }
    guard let founders else {
      var remote = RemoteConfiguration(addresses: addresses, name: name)
      // `tools/chaos` can replace all members within the default of 30 s.
      remote.discoveryInterval = .seconds(ttl) / 2
      remote.token = try tokenFile.map { try TextFile.tokenLine(of: $0).words(atMost: 1)[0] }
      remote.security = .plaintext(beyondLoopback: insecureBeyondLoopback)
      if let authority, let certificate, let key {
        remote.security = .tls(TLSFiles(certificate: certificate, key: key, authority: authority))
      } else if let authority {
        remote.security = .tls(TLSFiles(identity: nil, authority: authority))
      }
      return try await serve(on: RemoteControlPlane(remote))
    }
    var member = try ServerConfiguration(
      directory: "\(directory)-member", name: try NodeID(name), founders: founders)
    member.sharding.isEnabled = true
    member.sharding.spreadAttributes = ["zone"]
    member.api = api.flatMap { Address($0) }
    try await withMemberServer(member, logger: .lines(.text, from: .error, as: name)) {
      try await serve(on: $0.client)
    }
  }

  private func serve(on plane: RemoteControlPlane) async throws {
    var settings = ShardHost.Configuration(
      node: try NodeID(name), address: listen, directory: directory)
    settings.timeToLive = .seconds(ttl)
    settings.attributes = attribute
    // A write past a limit on file sizes then fails as on a full disk.
    signal(SIGXFSZ, SIG_IGN)
    let node = try await StoreServer.start(settings, on: plane.within(.seconds(60)))
    Task {
      guard let end = await node.host.untilEnded() else { return }
      Self.exit(withError: StoreFailure("node \(name) has ended: \(end)"))
    }
    let endings = await UnixSignalsSequence(trapping: .sigterm, .sigint)
    let obeying = Task { await Self.obeyInput(on: node) }
    Task { for await _ in endings { obeying.cancel() } }
    await obeying.value
    await node.host.stop()
    // Requests that are on their way get a refusal, and not a broken connection.
    try? await Task.sleep(for: .milliseconds(100))
  }

  private static func obeyInput(on node: StoreServer) async {
    for await line in inputLines() {
      let words = line.split(separator: " ")
      let number = words.dropFirst().first.flatMap { UInt32($0) }
      switch words.first {
      case "hang": node.hang(only: number.map { ShardID($0) })
      case "fail": node.fail()
      case "slow": node.slowDown(by: .milliseconds(number ?? 1_000))
      case "heal": node.heal()
      default: node.setCutOff(line == "cut")
      }
    }
  }
}

extension NodeAttributeConstraint {
  fileprivate init(argument: String) throws {
    let parts = argument.split(separator: "=", maxSplits: 1)
    guard parts.count == 2 else { throw ValidationError("write key=value, such as zone=a") }
    self.init(key: String(parts[0]), value: String(parts[1]))
  }
}
