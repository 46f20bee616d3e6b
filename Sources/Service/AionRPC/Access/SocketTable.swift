#if os(Linux)
  import NIOCore
  import Synchronization

  #if canImport(Glibc)
    import Glibc
  #else
    import Musl
  #endif

  /// Asks Linux who owns a TCP socket, by sock_diag(7). The kernel finds the socket in its hash
  /// table, so the cost does not grow with the number of connections, as with `/proc/net/tcp`.
  ///
  /// Numbers have the machine's byte order; ports and addresses that of the network.
  ///
  /// | request | | answer | |
  /// |---|---|---|---|
  /// | 0 | length (4), type (2), flags (2), zeros (8) | 0 | the same header |
  /// | 16 | family, protocol, zeros (2), states (4) | 16 | family, state; or an error (4) |
  /// | 24 | own port (2), other port (2) | 22 | the other port (2) |
  /// | 28 | own address (16), other address (16) | 80 | user (4) |
  /// | 60 | interface (4), cookie (8) | 84 | inode (4) |
  enum SocketTable {
    /// False in sandboxes that imitate Linux, and where a filter forbids netlink.
    static let isAvailable: Bool = {
      // A list of the sockets in no state is empty, and fails if the kernel cannot list any.
      let question = request(family: AF_INET, flags: isRequest | isList, states: 0, ends: [])
      guard let answer = ask(question) else {
        // A passing shortage must not turn the checks off for the life of the process.
        return [EMFILE, ENFILE, ENOBUFS, ENOMEM].contains(errno)
      }
      return answer.load(UInt16.self, at: 4) == endOfList && answer.load(Int32.self, at: 16) == 0
    }()

    /// The user that has opened the socket at `own`, which is connected to `other`; or which
    /// listens, if the port of `other` is 0.
    ///
    /// - Returns: nil if no process of this machine has such a socket.
    static func owner(ofSocketAt own: SocketAddress, connectedTo other: SocketAddress) -> uid_t? {
      guard let from = End(own), let to = End(other) else { return nil }
      // The kernel also finds an IPv4 socket by the IPv6 form of its addresses, and the reverse.
      let question = request(
        family: own.protocol == .inet6 ? AF_INET6 : AF_INET, flags: isRequest, states: .max,
        ends: from.port + to.port + from.host + to.host)
      guard let answer = ask(question), answer.load(UInt16.self, at: 4) == socketByFamily,
        // Without a connection, the kernel answers with a socket that listens at the port.
        answer[22..<24].elementsEqual(to.port),
        // A socket that its process has closed has no inode, and may show root as its owner.
        answer.load(UInt32.self, at: 84) != 0
      else { return nil }
      return answer.load(uid_t.self, at: 80)
    }

    private static let socketByFamily: UInt16 = 20
    private static let endOfList: UInt16 = 3
    private static let isRequest: UInt16 = 0x1
    private static let isList: UInt16 = 0x300

    /// It stays open, so that a process without free descriptors can still name its callers.
    private static let netlink = Mutex<CInt>(-1)

    private struct End {
      var port: [UInt8]
      var host: [UInt8]

      init?(_ address: SocketAddress) {
        // The bytes of a `sockaddr_in` or `sockaddr_in6`.
        let raw = address.withSockAddr { Array(UnsafeRawBufferPointer(start: $0, count: $1)) }
        switch address {
        case .v4: host = Array(raw[4..<8]) + [UInt8](repeating: 0, count: 12)
        case .v6: host = Array(raw[8..<24])
        case .unixDomainSocket: return nil
        }
        port = Array(raw[2..<4])
      }
    }

    private static func request(
      family: CInt, flags: UInt16, states: UInt32, ends: [UInt8]
    ) -> [UInt8] {
      let parts: [[UInt8]] = [
        bytes(UInt32(72)), bytes(socketByFamily), bytes(flags), bytes(UInt64(0)),
        [UInt8(family), UInt8(IPPROTO_TCP), 0, 0], bytes(states),
        ends, [UInt8](repeating: 0, count: 40 - ends.count), bytes(UInt64.max),
      ]
      return Array(parts.joined())
    }

    /// Never blocks: the kernel answers while it is asked.
    ///
    /// - Returns: The start of the answer, filled up with zeros; nil with the reason in `errno`.
    private static func ask(_ question: [UInt8]) -> [UInt8]? {
      netlink.withLock { descriptor in
        #if canImport(Glibc)
          let kind = CInt(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue)
        #else
          let kind = SOCK_DGRAM | SOCK_CLOEXEC
        #endif
        let socketDiagnostics: CInt = 4
        if descriptor < 0 { descriptor = socket(AF_NETLINK, kind, socketDiagnostics) }
        guard descriptor >= 0, send(descriptor, question, question.count, 0) >= 0 else {
          return nil
        }
        var answer = [UInt8](repeating: 0, count: 88)
        guard recv(descriptor, &answer, 88, CInt(MSG_DONTWAIT)) < 0 else { return answer }
        // A late answer must not be taken for that to the next question.
        close(exchange(&descriptor, with: -1))
        return nil
      }
    }
  }

  private func bytes(_ value: some BitwiseCopyable) -> [UInt8] {
    withUnsafeBytes(of: value) { Array($0) }
  }

  extension [UInt8] {
    fileprivate func load<Number: FixedWidthInteger & BitwiseCopyable>(
      _: Number.Type, at offset: Int
    ) -> Number {
      withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: Number.self) }
    }
  }
#endif
