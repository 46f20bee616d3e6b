import Foundation

/// Finds the process that owns a connection on loopback.
///
/// A proxy sees only the caller's port. `/proc/net/tcp` has the socket of that port, and
/// `/proc/PID/fd` the sockets of a process. It needs no cooperation from the caller, so it works
/// with TLS.
///
/// The proxies forward no bytes while the table is read, and it can have tens of thousands of
/// closed connections. So it is parsed once, and not searched for each caller.
package struct SocketOwners {
  private struct Ports: Hashable {
    var local: UInt16
    var remote: UInt16
  }

  /// The member's number for each of its connections.
  private var members: [Ports: Int] = [:]

  /// - Parameter processes: By the member's number.
  init(among processes: [Int: Int32]) {
    var owners: [UInt64: Int] = [:]
    for (node, process) in processes {
      for socket in Self.sockets(of: process) { owners[socket] = node }
    }
    // Read to its end: its size is reported as 0.
    let table = owners.isEmpty ? nil : try? FileHandle(forReadingAtPath: Self.table)?.readToEnd()
    self.init(table: Array(table ?? Data()), owners: owners)
  }

  /// - Parameters:
  ///   - table: The text of `/proc/net/tcp`.
  ///   - owners: The member's number for each of its sockets.
  package init(table: [UInt8], owners: [UInt64: Int]) {
    for line in table.split(separator: UInt8(ascii: "\n")) {
      // Number, local address, remote address, state; a closed connection has no socket.
      let start = line.split(separator: UInt8(ascii: " "), maxSplits: 4)
      guard start.count == 5, !start[3].elementsEqual(Self.closed.utf8) else { continue }
      let rest = start[4].split(separator: UInt8(ascii: " "))
      guard rest.count > 5, let socket = UInt64(String(decoding: rest[5], as: UTF8.self)),
        let member = owners[socket], let local = Self.port(of: start[1]),
        let remote = Self.port(of: start[2])
      else { continue }
      members[Ports(local: local, remote: remote)] = member
    }
  }

  /// The id of a process that has ended comes back for another process or thread. A live member's
  /// connections would then count as those of a removed one, and pass every cut.
  package static func running(among processes: [Int: Int32]) -> [Int: Int32] {
    processes.filter { FileManager.default.fileExists(atPath: "/proc/\($0.value)") }
  }

  /// The number of the member that connects from `local` to `remote`; nil for another caller.
  package func member(from local: UInt16, to remote: UInt16) -> Int? {
    members[Ports(local: local, remote: remote)]
  }

  private static let table = "/proc/net/tcp"
  /// The state TIME_WAIT.
  private static let closed = "06"

  /// `0100007F:1F90` has port 8080.
  private static func port(of address: ArraySlice<UInt8>) -> UInt16? {
    UInt16(String(decoding: address.suffix(4), as: UTF8.self), radix: 16)
  }

  /// `/proc/PID/fd/N` is a link to `socket:[INODE]`.
  private static func sockets(of process: Int32) -> [UInt64] {
    let folder = "/proc/\(process)/fd"
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
    var target = [CChar](repeating: 0, count: 64)
    return names.compactMap { name in
      let length = readlink("\(folder)/\(name)", &target, target.count)
      let text = String(decoding: target.prefix(max(0, length)).map(UInt8.init), as: UTF8.self)
      guard text.hasPrefix("socket:[") else { return nil }
      return UInt64(text.dropFirst(8).dropLast())
    }
  }
}
