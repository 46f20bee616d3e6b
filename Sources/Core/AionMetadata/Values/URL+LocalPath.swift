#if canImport(FoundationEssentials)
  package import FoundationEssentials
#else
  package import Foundation
#endif

extension URL {
  /// The path of a remote URL must not name a local file. With its scheme it names none.
  package var localPath: String {
    isFileURL || scheme == nil ? absoluteURL.path(percentEncoded: false) : absoluteString
  }
}
