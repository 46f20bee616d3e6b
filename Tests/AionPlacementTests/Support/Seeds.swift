import Foundation
import TestSupport

/// The seeds of the property tests: the first few, or the one in `AION_SEED`, or as many as
/// `AION_SEEDS` says.
enum Seeds {
  static func first(_ count: Int) -> ClosedRange<UInt64> {
    let environment = ProcessInfo.processInfo.environment
    if let only = environment["AION_SEED"].flatMap({ UInt64($0) }) { return only...only }
    let usual = TestRun.count(full: count, quick: count / 20)
    return 1...(environment["AION_SEEDS"].flatMap { UInt64($0) } ?? UInt64(usual))
  }
}
