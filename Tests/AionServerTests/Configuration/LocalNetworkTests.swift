import AionRPC
import AionServer
import ServerSupport
import Testing

@Suite("Where other machines reach a process", .timeLimit(.minutes(5)))
struct LocalNetworkTests {
  /// `ha` as Debian has it in `/etc/hosts`, with two other machines.
  private static let network = LocalNetwork(
    ownAddresses: { ["127.0.0.1", "::1", "fd00::1", "10.0.0.1"] },
    lookUp: { address in
      let known = ["ha": "127.0.1.1", "hb": "10.0.0.2", "localhost": "::1"]
      let isNumber = address.host.contains(":") || address.host.first?.isNumber == true
      return isNumber ? address.host : known[address.host]
    })

  private func obstacle(to listening: String, from others: String...) throws -> String? {
    Self.network.obstacle(
      to: try #require(Address(listening)), from: try others.map { try #require(Address($0)) })
  }

  @Test("A machine's name that stands for loopback is no address for members on other machines")
  func loopback() throws {
    let named = try obstacle(to: "ha:7400", from: "hb:7400")
    #expect(
      named == """
        only this machine reaches ha:7400, which is 127.0.1.1 here (see /etc/hosts); say --listen \
        10.0.0.1:7400 --advertise ha:7400
        """)
    let standard = try obstacle(to: "127.0.0.1:7400", from: "127.0.0.1:7401", "10.0.0.2:7400")
    #expect(standard?.contains("127.0.0.1:7400; say --listen 10.0.0.1:7400, or") == true)
    #expect(try obstacle(to: "localhost:7400", from: "hb:7400") != nil)
  }

  @Test(
    "Nothing is said where the others are on this machine or unknown, or the network is reached",
    arguments: [
      ("ha:7400", "127.0.0.1:7401"), ("ha:7400", "10.0.0.1:7401"), ("ha:7400", "[fd00::1]:7401"),
      ("ha:7400", "nowhere:7400"), ("ha:7400", "0.0.0.0:7400"), ("10.0.0.1:7400", "hb:7400"),
      ("0.0.0.0:7400", "hb:7400"), ("nowhere:7400", "hb:7400"),
    ])
  func reached(listening: String, other: String) throws {
    #expect(try obstacle(to: listening, from: other) == nil)
  }

  @Test("One that only its machine reaches joins no group elsewhere; one that founds a group warns")
  func starting() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let addresses = try members.addresses()
    // Whatever is asked for by name is on loopback in truth, where nobody listens.
    let network = LocalNetwork(
      ownAddresses: { ["10.0.0.1"] },
      lookUp: { $0 == addresses[0] ? "127.0.0.1" : "10.0.0.2" })
    let fault = await #expect(throws: ServerFault.self) {
      try await members.start("a", at: addresses[0], .joining([addresses[1]])) {
        $0.network = network
      }
    }
    #expect(fault?.exitCode == 78)
    #expect(fault?.description.contains("--listen 10.0.0.1:\(addresses[0].port)") == true)
    let warnings = CountedLines(with: "only this machine reaches")
    let founders = zip(members.names, addresses).map { FoundingMember(name: $0, address: $1) }
    func found(_ change: (inout ServerConfiguration) -> Void) async throws -> Bool {
      let before = warnings.count
      let server = try await members.start(
        "a", at: addresses[0], .founding(founders), logger: warnings.logger
      ) {
        $0.network = network
        change(&$0)
      }
      await server.close()
      return warnings.count > before
    }
    #expect(try await found { _ in })
    // Something else may pass connections on to it.
    #expect(try await !found { $0.advertise = addresses[0] })
  }
}
