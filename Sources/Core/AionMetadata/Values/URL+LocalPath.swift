#if canImport(FoundationEssentials)
  package import FoundationEssentials
#else
  package import Foundation
#endif

extension URL {
  /// The path of a file URL. Any other URL is returned whole, with its scheme, so that
  /// `https://host/data` is not mistaken for the local directory `/data`.
  package var localPath: String {
    isFileURL || scheme == nil ? absoluteURL.path(percentEncoded: false) : absoluteString
  }
}
