import AionModel
import AionRPC
import Logging
import Synchronization

/// The result of reading certificates and tokens, at the start and at each reload (SIGHUP).
final class ReloadRecord: Sendable {
  struct Outcomes {
    /// The reason why the last reload failed; nil if it succeeded or there was none.
    var failure: String?
    /// The number of failed reloads since the process started.
    var failures = 0
    /// Of the certificate in use; nil without TLS.
    var expiry: CertificateExpiry?
  }

  private let outcomes = Mutex(Outcomes())

  var value: Outcomes { outcomes.withLock { $0 } }

  func note(_ expiry: CertificateExpiry?) { outcomes.withLock { $0.expiry = expiry } }

  func noteSuccess() { outcomes.withLock { $0.failure = nil } }

  func noteFailure(_ reason: String) {
    outcomes.withLock { outcomes in
      outcomes.failure = reason
      outcomes.failures += 1
    }
  }

  /// For `aionctl status`.
  func warnings(at now: WallTime) -> [String] {
    let value = value
    let failure = value.failure.map {
      "its last reload failed, the previous files are in use: \($0)"
    }
    return [value.expiry?.warning(at: now), failure].compactMap { $0 }
  }
}

extension ReloadRecord {
  /// Logs the approaching expiry every day, until the task is cancelled.
  func watchExpiry(logger: Logger) async {
    var earlier = WallTime.now
    while (try? await Task.sleep(for: .seconds(10))) != nil {
      let now = WallTime.now
      if let expiry = value.expiry, expiry.isDue(at: now, after: earlier) {
        expiry.log(at: now, to: logger)
      }
      earlier = now
    }
  }
}
