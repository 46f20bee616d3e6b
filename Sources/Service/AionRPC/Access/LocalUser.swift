package import NIOCore
import Synchronization

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The user of this machine at the other end of a connection over loopback.
package enum LocalUser: Hashable, Sendable {
  /// The user that this process runs as.
  case own
  /// Root, or a user that the system's database of users lists in this process's group.
  case associate
  case stranger(name: String)
  /// No process of this machine has the other end: it has closed it, or is elsewhere.
  case notFound
  /// The system names nobody, as macOS.
  case unnamed

  /// Whether the system can say who is at the other end.
  package static var canBeNamed: Bool {
    #if os(Linux)
      SocketTable.isAvailable
    #else
      false
    #endif
  }

  package init(at remote: SocketAddress?, connectedTo local: SocketAddress?) {
    self = .unnamed
    #if os(Linux)
      guard Self.canBeNamed else { return }
      guard let remote, let local,
        let user = SocketTable.owner(ofSocketAt: remote, connectedTo: local)
      else {
        self = .notFound
        return
      }
      self = user == geteuid() ? .own : user == 0 ? .associate : Self.other(user)
    #endif
  }

  /// A connection has no owner until it is accepted, so its caller asks for the listener's.
  init(listeningAt address: SocketAddress?) {
    var nowhere = address
    nowhere?.port = 0
    self.init(at: address, connectedTo: nowhere)
  }

  /// The name of this process's user, or its number.
  static var ownName: String { account(of: geteuid())?.name ?? "\(geteuid())" }

  /// The name of this process's group, or its number.
  static var ownGroup: String {
    withRoom { room, size in
      var entry = group()
      var found: UnsafeMutablePointer<group>?
      let status = getgrgid_r(getegid(), &entry, room, size, &found)
      return (status, found == nil ? nil : String(cString: entry.gr_name))
    } ?? "\(getegid())"
  }

  private static func account(of user: uid_t) -> (name: String, group: gid_t)? {
    withRoom { room, size in
      var entry = passwd()
      var found: UnsafeMutablePointer<passwd>?
      let status = getpwuid_r(user, &entry, room, size, &found)
      return (status, found == nil ? nil : (String(cString: entry.pw_name), entry.pw_gid))
    }
  }

  /// Repeats a lookup until its entry fits.
  private static func withRoom<Entry>(
    _ lookUp: (UnsafeMutablePointer<CChar>, Int) -> (status: CInt, entry: Entry?)
  ) -> Entry? {
    for size in [4 << 10, 64 << 10, 4 << 20] {
      let room = UnsafeMutablePointer<CChar>.allocate(capacity: size)
      defer { room.deallocate() }
      let (status, entry) = lookUp(room, size)
      if status != ERANGE { return entry }
    }
    return nil
  }

  #if os(Linux)
    /// A socket does not show the groups of its process, so they come from the database of users.
    private static func other(_ user: uid_t) -> LocalUser {
      guard let (name, primary) = account(of: user) else { return .stranger(name: "\(user)") }
      var groups = [gid_t](repeating: primary, count: 64)
      var count = CInt(groups.count)
      if getgrouplist(name, primary, &groups, &count) < 0 {
        groups = [gid_t](repeating: primary, count: Int(count))
        _ = getgrouplist(name, primary, &groups, &count)
      }
      return groups.contains(getegid()) ? .associate : .stranger(name: name)
    }
  #endif
}

/// The other end of one connection. Its user is looked up once, and only if a decision needs it.
package final class OtherEnd: Sendable {
  private let remote: SocketAddress?
  private let local: SocketAddress?
  private let known = Mutex<LocalUser?>(nil)

  package init(of channel: any Channel) {
    remote = channel.remoteAddress
    local = channel.localAddress
  }

  package var user: LocalUser {
    known.withLock { known in
      let user = known ?? LocalUser(at: remote, connectedTo: local)
      known = user
      return user
    }
  }

  /// Whether a lookup has found nobody.
  var isGone: Bool { known.withLock { $0 == .notFound } }
}
