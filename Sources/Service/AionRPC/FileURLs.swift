import AionMetadata
public import AionModel

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

extension ShardHost.Configuration {
  /// With a file URL, as with a path.
  public init(node: NodeID, address: String, directory: URL) {
    self.init(node: node, address: address, directory: directory.localPath)
  }
}

extension TLSFiles {
  /// With file URLs, as with paths.
  public init(certificate: URL, key: URL, authority: URL) {
    self.init(
      certificate: certificate.localPath, key: key.localPath, authority: authority.localPath)
  }
}
