import AionCatalog

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

extension ChangeOrigin {
  /// The author of a write in this process that names none, as syslog writes it: `billing[812]`.
  static let ofThisProgram: ChangeOrigin = {
    let process = ProcessInfo.processInfo
    return ChangeOrigin(
      author: Author(name: "\(process.processName)[\(process.processIdentifier)]"))
  }()

  /// For a simulated disk, which must get the same bytes in each run.
  static let ofSimulatedProgram = ChangeOrigin(author: Author(name: "program"))
}
