import AionModel
import AionNode
import AionRPC
import AionServer
import Foundation
import Testing

@Suite("Founding members")
struct FoundingMemberTests {
  @Test("A list is read; numbers follow the names, in whatever order it was written")
  func list() throws {
    let members = try FoundingMember.list("b=10.0.0.2:7400,a=[::1]:7401")
    #expect(members.map(\.name) == ["b", "a"])
    #expect(members.map(\.address.port) == [7_400, 7_401])
  }

  @Test(
    "A list that cannot be is refused, with the part that is wrong",
    arguments: ["", "a", "a=", "=h:1", "a=h", "a=h:0", "a=h:1,,", "a=h:1,a=h:2", "a=h:99999"])
  func refused(text: String) {
    #expect(throws: ServerFault.self) { try FoundingMember.list(text) }
  }

  @Test("The list of founders may end with a comma or a semicolon", arguments: [",", ";"])
  func foundersEnd(end: String) throws {
    #expect(try FoundingMember.list("a=h:1,b=h:2" + end) == FoundingMember.list("a=h:1,b=h:2"))
    #expect(throws: ServerFault.self) { try FoundingMember.list(end) }
  }
}

@Suite("Where others are")
struct PeerBookTests {
  @Test("The book is read back, also when a person has looked into it with another system's editor")
  func file() throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-book-\(UUID())")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: false)
    defer { try? FileManager.default.removeItem(at: folder) }
    var book = PeerBook()
    for (number, name) in [(1, "rack 2"), (2, "\u{301}n"), (3, "c")] {
      _ = book.note(
        PeerIdentity(replica: ReplicaID(UInt64(number)), name: name, address: "h:\(number)"),
        from: .itself)
    }
    book.save(in: folder.path)
    #expect(book.peers.count == 3 && PeerBook(in: folder.path).peers == book.peers)
    let file = folder.appending(path: "peers")
    let text = try String(contentsOf: file, encoding: .utf8)
    try Data("\u{FEFF}\(text.replacing("\n", with: "\r\n"))what\r\n".utf8).write(to: file)
    #expect(PeerBook(in: folder.path).peers == book.peers)
  }

  @Test("Where a replica is: the flags come first, then its own word, the log, others, the file")
  func sources() throws {
    func peer(at address: String) -> PeerIdentity {
      PeerIdentity(replica: 2, name: "b", address: address)
    }
    var book = PeerBook()
    let said: [(PeerBook.Source, String)] = [
      (.file, "old:1"), (.others, "rumour:1"), (.log, "log:1"), (.itself, "own:1"),
    ]
    for (source, address) in said {
      let isNews = book.note(peer(at: address), from: source)
      #expect(isNews)
    }
    let isNewsAgain = book.note(peer(at: "own:1"), from: .itself)
    #expect(!isNewsAgain)
    book.note(Address(host: "flag", port: 1), of: "b")
    #expect(
      book.addresses(of: 2).map(\.description)
        == ["flag:1", "own:1", "log:1", "rumour:1", "old:1"])
    #expect(book.peers == [peer(at: "own:1")], "others have other flags")
    #expect(book.addresses(of: 3).isEmpty)
  }

  @Test("Members without an address are named, with the option that helps")
  func missing() {
    var book = PeerBook()
    _ = book.note(PeerIdentity(replica: 2, name: "b", address: "hb:1"), from: .log)
    _ = book.note(PeerIdentity(replica: 3, name: "c", address: "0.0.0.0:1"), from: .itself)
    #expect(MissingAddresses(of: [2], in: book, reachesAny: false).warnings.isEmpty)
    #expect(
      MissingAddresses(of: [2, 3, 4, 5], in: book, reachesAny: false).warnings == [
        """
        the address of c (member 3) is not known; start that member again with --advertise \
        HOST:PORT, where the others reach it
        """,
        """
        the addresses of member 4, member 5 are not known; start this process again with --join \
        HOST:PORT, the address of any member that runs
        """,
      ])
    #expect(
      MissingAddresses(of: [2, 4], in: book, reachesAny: true).warnings == [
        """
        the address of member 4 is not known; start that member again with --join HOST:PORT of \
        another member
        """
      ])
  }

  @Test("An address at which a caller reaches itself is none", arguments: ["0.0.0.0:1", "[::]:1"])
  func unspecified(address: String) {
    var book = PeerBook()
    let isNews = book.note(
      PeerIdentity(replica: 2, name: "b", address: address), from: .itself)
    #expect(!isNews && book.peers.isEmpty)
  }

  @Test("Replicas that were replaced make room for new ones, and members stay")
  func room() {
    func peer(_ number: Int) -> PeerIdentity {
      PeerIdentity(replica: ReplicaID(UInt64(number)), name: "n\(number)", address: "h:\(number)")
    }
    var book = PeerBook()
    for number in 1...PeerBook.limit { _ = book.note(peer(number), from: .others) }
    let hadRoom = book.note(peer(1_000), from: .others)
    #expect(!hadRoom && book.peers.count == PeerBook.limit)
    let isHeard = book.note(peer(1_001), from: .itself)
    #expect(isHeard && book.peers.first == peer(2) && book.peers.last == peer(1_001))
    #expect(book.peers.count == PeerBook.limit, "a member's own address replaces second-hand ones")
    book.makeRoom { $0 == 3 || $0 == 60 }
    #expect(book.peers == [peer(3), peer(60)])
    let hasRoom = book.note(peer(1_000), from: .itself)
    #expect(hasRoom)
    book.makeRoom { _ in false }
    #expect(book.peers.count == 3, "as long as there is room, nobody is forgotten")
  }
}
