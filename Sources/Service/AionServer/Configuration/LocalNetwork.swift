package import AionRPC
import NIOCore

/// The network as this machine sees it: its own IP addresses, and name resolution.
package struct LocalNetwork: Sendable {
  /// The IP addresses of this machine.
  package var ownAddresses: @Sendable () -> [String]
  /// The IP address that a host's name stands for here; nil if it is unknown.
  package var lookUp: @Sendable (Address) -> String?

  package init(
    ownAddresses: @escaping @Sendable () -> [String],
    lookUp: @escaping @Sendable (Address) -> String?
  ) {
    self.ownAddresses = ownAddresses
    self.lookUp = lookUp
  }

  /// The network of the operating system.
  static let system = LocalNetwork(
    ownAddresses: {
      let devices = (try? System.enumerateDevices()) ?? []
      return devices.compactMap { $0.address?.ipAddress }
    },
    lookUp: { try? SocketAddress.makeAddressResolvingHost($0.host, port: $0.port).ipAddress })

  /// Why other members cannot reach a process that listens at an address; nil if they can, or if
  /// none of them is known to be on another machine.
  ///
  /// On Debian and Ubuntu, a machine's own name often stands for 127.0.1.1 (`/etc/hosts`). If the
  /// process listens at that name, the other members are told "connection refused".
  package func obstacle(to listening: Address, from others: [Address]) -> String? {
    guard let found = lookUp(listening), Self.isLoopback(found) else { return nil }
    let own = ownAddresses()
    let isAnyElsewhere = others.contains { other in
      guard !other.isUnspecified, let found = lookUp(other) else { return false }
      return !Self.isLoopback(found) && !own.contains(found)
    }
    guard isAnyElsewhere else { return nil }
    let address = own.first { !Self.isLoopback($0) && !$0.contains(":") }
    let listen = "--listen " + (address.map { "\($0):\(listening.port)" } ?? "HOST:PORT")
    guard found != listening.host else {
      return "only this machine reaches \(listening); say \(listen), or another address of this "
        + "machine that the others reach"
    }
    return "only this machine reaches \(listening), which is \(found) here (see /etc/hosts); say "
      + "\(listen) --advertise \(listening)"
  }

  private static func isLoopback(_ address: String) -> Bool {
    Address(host: address, port: 0).isLoopback
  }
}
