import ClusterRig
import Foundation
import TestSupport
import Testing

@Suite("The proxies of a rig find the member that calls")
struct SocketOwnersTests {
  /// From `cat /proc/net/tcp`, shortened: a listener, both ends of a connection, and a closed one.
  private static let table = """
      sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
       1: 0100007F:A22F 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0    0 9556650
     415: 0100007F:D41C 0100007F:A22F 01 00000000:00000000 00:00000000 00000000     0    0 9556651
     416: 0100007F:D422 0100007F:A22F 06 00000000:00000000 03:00001766 00000000     0    0 0
     489: 0100007F:A22F 0100007F:D41C 01 00000000:00000000 00:00000000 00000000     0    0 9556652
    """

  @Test("A member whose process has ended is forgotten", .linux)
  func ended() {
    let own = ProcessInfo.processInfo.processIdentifier
    #expect(SocketOwners.running(among: [1: .max, 2: own]) == [2: own])
  }

  @Test("A connection belongs to the member that has the socket of its calling end")
  func callers() {
    let owners = SocketOwners(table: Array(Self.table.utf8), owners: [9_556_651: 2])
    #expect(owners.member(from: 0xD41C, to: 0xA22F) == 2)
    #expect(owners.member(from: 0xA22F, to: 0xD41C) == nil)
    #expect(owners.member(from: 0xD41C, to: 0xA230) == nil)
    #expect(owners.member(from: 0xD422, to: 0xA22F) == nil)
  }
}
