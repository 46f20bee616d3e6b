import AionCluster
public import AionModel

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

extension DirectoryReader {
  /// - Throws: If the file URL names no data directory.
  public init(at directory: URL) throws(ClusterError) { try self.init(at: directory.localPath) }

  /// Writes an intact directory at a file URL, as at a path.
  public func repair(into directory: URL, with others: [URL] = []) throws(ClusterError) {
    try repair(into: directory.localPath, with: others.map(\.localPath))
  }
}
