public import AionModel
public import AionPlacement

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

// The modules below this one import no Foundation.

/// An error whose `localizedDescription` is its `description`.
public protocol DescribedError: LocalizedError, CustomStringConvertible {}

extension DescribedError {
  public var errorDescription: String? { description }
  public var failureReason: String? { nil }
  public var recoverySuggestion: String? { nil }
  public var helpAnchor: String? { nil }
}

extension ClusterError: LocalizedError {
  public var errorDescription: String? { message }
}

extension PlacementRefusal: DescribedError {}
extension ConfigurationRefusal: DescribedError {}
