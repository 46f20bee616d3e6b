import Logging

/// Logs the members whose addresses are not known.
struct AddressWatch {
  let switchboard: Switchboard
  let logger: Logger

  /// Looks every second, until the task is cancelled.
  func run() async {
    var (seen, logged) = (MissingAddresses(), MissingAddresses())
    while !Task.isCancelled {
      let missing = switchboard.missingAddresses
      // The address of a new member may arrive a moment later than its membership.
      if missing == seen, missing != logged {
        for warning in missing.warnings { logger.warning("\(warning)") }
        logged = missing
      }
      seen = missing
      try? await Task.sleep(for: .seconds(1))
    }
  }
}
