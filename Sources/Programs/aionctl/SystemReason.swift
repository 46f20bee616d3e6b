import AionOutput

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

extension Error {
  /// The system's reason for a failed file operation, such as `Permission denied`.
  var reason: String {
    guard let cause = (self as? CocoaError)?.underlying as? POSIXError else { return "\(self)" }
    return "\(OutputFailure(cause.code.rawValue))"
  }
}
