import Foundation

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// Finds the process that owns a connection on loopback.
///
/// A proxy sees only the caller's port. `/proc/net/tcp` has the socket of that port, and
/// `/proc/PID/fd` the sockets of a process. It needs no cooperation from the caller, so it works
/// with TLS.
struct SocketOwners {
  /// The member's number for each of its sockets.
  private var owners: [UInt64: Int] = [:]
  /// All TCP connections of this machine, a line each.
  private var table = Data()

  /// - Parameter processes: By the member's number.
  init(among processes: [Int: Int32]) {
    for (node, process) in processes {
      for socket in Self.sockets(of: process) { owners[socket] = node }
    }
    guard !owners.isEmpty else { return }
    // Read to its end: its size is reported as 0.
    table = (try? FileHandle(forReadingAtPath: "/proc/net/tcp")?.readToEnd()) ?? Data()
  }

  /// The member that connects from `local` to `remote`; nil when the caller is not a member.
  func caller(from local: UInt16, to remote: UInt16) -> LinkEnd? {
    // The table has thousands of lines, so only those with the local port are split.
    let mark = Data("\(Self.ending(of: local)) ".utf8)
    var rest = table.startIndex..<table.endIndex
    while let found = table.range(of: mark, in: rest) {
      rest = found.upperBound..<table.endIndex
      // After the local address: remote address, state, …, and the socket as the eighth field.
      let line = table[rest].prefix { $0 != UInt8(ascii: "\n") }
      let fields = String(decoding: line, as: UTF8.self).split(separator: " ")
      guard fields.count > 7, fields[0].hasSuffix(Self.ending(of: remote)),
        let node = UInt64(fields[7]).flatMap({ owners[$0] })
      else { continue }
      return .node(node)
    }
    return nil
  }

  /// The end of an address: `0100007F:1F90` has port 8080.
  private static func ending(of port: UInt16) -> String { String(format: ":%04X", Int(port)) }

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
