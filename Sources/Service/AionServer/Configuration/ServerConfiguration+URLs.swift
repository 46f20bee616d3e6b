import AionMetadata
public import AionModel
public import AionRPC

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

extension ServerConfiguration {
  /// With a file URL, as with a path.
  public init(directory: URL, name: NodeID, listen: Address, beginning: ServerBeginning = .alone) {
    self.init(directory: directory.localPath, name: name, listen: listen, beginning: beginning)
  }

  /// One of the founders of a group, with a file URL.
  public init(directory: URL, name: NodeID, founders: String) throws(ServerFault) {
    try self.init(directory: directory.localPath, name: name, founders: founders)
  }
}
