import AionModel
import AionRPC
import NIOCore

extension Address {
  /// Whether this address stands for all addresses of a machine (0.0.0.0, ::). A process can listen
  /// there, but one that connects there reaches its own machine.
  var isUnspecified: Bool {
    guard let address = try? SocketAddress(ipAddress: host, port: port) else { return false }
    return ["0.0.0.0", "::"].contains(address.ipAddress)
  }
}

extension ServerConfiguration {
  /// The option of `aionctl` that reaches this member; nil if only the start tells its address.
  package var connectionOption: String? {
    let address = advertise ?? listen
    guard address.port != 0 else { return nil }
    return address.isUnspecified ? "-s localhost:\(address.port)" : "-s \(shellWord("\(address)"))"
  }
}
