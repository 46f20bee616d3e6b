import AionCluster
import AionRPC
import AionServer
import Foundation
import Testing

@Suite("Servers and hosts take file URLs")
struct FileURLTests {
  @Test("A URL stands for its path, without escapes")
  func paths() throws {
    let (path, address) = ("/srv/my data/100%", Address(host: "127.0.0.1", port: 1))
    let url = URL(filePath: path)
    let paths = [
      ServerConfiguration(directory: url, name: "a", listen: address).directory,
      try ServerConfiguration(directory: url, name: "a", founders: "a=\(address)").directory,
      ShardHost.Configuration(node: "n1", address: "n1:1", directory: url).directory,
      TLSFiles(certificate: url, key: url, authority: url).authority,
      BackupSchedule(folder: url).folder,
    ]
    #expect(Set(paths) == [path])
  }
}
