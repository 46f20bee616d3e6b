import AionFiles
import AionPostgres
import AionRPC
import Testing

@Suite("A connection string, as libpq has it")
struct PostgresTargetTests {
  private func complaint(about text: String) -> String {
    do throws(ConnectionStringFault) {
      return "taken, for \(try PostgresTarget(text).user)"
    } catch {
      return "\(error)"
    }
  }

  @Test("Values with blanks stand in quotes; what is not said has libpq's defaults")
  func parameters() throws {
    let target = try PostgresTarget(
      "host = '10.0.0.7'  port=5433\tuser='an na' password='it\\'s \\\\' dbname=shop")
    #expect(target.addresses == [Address(host: "10.0.0.7", port: 5_433)])
    #expect([target.user, target.database] == ["an na", "shop"])
    #expect(try target.password(at: target.addresses[0]) == "it's \\")
    let short = try PostgresTarget("host=db user=anna")
    #expect(short.addresses == [Address(host: "db", port: 5_432)])
    #expect(short.database == "postgres" && short.protection == .prefer)
  }

  @Test("Several hosts have one port, or each its own")
  func hosts() throws {
    let one = try PostgresTarget("host=a,/run/postgresql port=6000 user=anna")
    #expect(one.addresses.map(\.host) == ["a", "/run/postgresql"])
    #expect(one.addresses.map(\.port) == [6_000, 6_000])
    let own = try PostgresTarget("host=a,b port=,6001 user=anna")
    #expect(own.addresses.map(\.port) == [5_432, 6_001])
  }

  @Test(
    "What is wrong is said, and no part of a password is repeated",
    arguments: [
      ("", "host= is missing"), ("host=a", "user= is missing"),
      ("host=a user=b password=my secret", "stands in quotes"),
      ("host=a user=b password=my secret=", "stands in quotes"),
      ("host=a user=b password='my secret", "a quote is not closed"),
      ("host=a user=b hots=c", "there is no parameter \"hots\""),
      ("host=a user=b port=0", "port is a number from 1 to 65535"),
      ("host=a,b user=b port=1,2,3", "there are 2 hosts and 3 ports"),
      ("host=a, user=b", "host is a name or an address"),
      ("host=a user=b sslmode=allow", "sslmode is one of disable, prefer,"),
      ("host=a user=b sslmode=verify-full", "needs sslrootcert"),
      ("postgresql://anna:secret@a/shop?sslmode=require", "it is a list of name=value"),
    ])
  func faults(text: String, expected: String) {
    let complaint = complaint(about: text)
    #expect(complaint.contains(expected), "\(complaint)")
    #expect(!complaint.contains("secret"))
  }

  @Test("An authority that is named counts")
  func authority() throws {
    let target = try PostgresTarget("host=a user=b sslmode=require sslrootcert=ca.pem")
    #expect(target.protection == .verifyAuthority)
  }

  @Test("A password file has a line for each server")
  func passwordFile() throws {
    let file = TemporaryFile(
      """
      # host:port:database:user:password
      a:5432:postgres:bob:other
      a:5432:*:anna:with\\:colon\\\\:and more
      *:*:*:anna:last
      """)
    defer { file.remove() }
    let target = try PostgresTarget("host=a,b user=anna passfile=\(file.path)")
    #expect(try target.password(at: target.addresses[0]) == "with:colon\\:and more")
    #expect(try target.password(at: target.addresses[1]) == "last")
    let stranger = try PostgresTarget("host=a user=carl passfile=\(file.path)")
    #expect(try stranger.password(at: stranger.addresses[0]) == nil)
    let missing = try PostgresTarget("host=a user=carl passfile=\(file.path).old")
    #expect(throws: TextFileFault.self) { try missing.password(at: missing.addresses[0]) }
  }
}
