import AionModel
import AionRPC
import Logging
import Synchronization

/// The result of reading certificates and tokens, at the start and at each reload.
final class ReloadRecord: Sendable {
  struct Outcomes {
    /// Why the last reload that was asked for has failed. Only another one ends that, because the
    /// reloads of changed files leave the tokens as they are.
    fileprivate var askedFailure: String?
    /// Why the changed TLS files are not in force.
    fileprivate var fileFailure: String?
    /// The number of failed reloads since the process started.
    var failures = 0
    /// Of the certificate in use; nil without TLS.
    var expiry: CertificateExpiry?

    var failure: String? { askedFailure ?? fileFailure }
  }

  private let outcomes = Mutex(Outcomes())

  var value: Outcomes { outcomes.withLock { $0 } }

  func note(_ expiry: CertificateExpiry?) { outcomes.withLock { $0.expiry = expiry } }

  func noteSuccess() { outcomes.withLock { $0.askedFailure = nil } }

  func noteFailure(_ reason: String) {
    outcomes.withLock { outcomes in
      outcomes.askedFailure = reason
      outcomes.failures += 1
    }
  }

  func noteChangedFiles(failure: String?) {
    outcomes.withLock { outcomes in
      outcomes.fileFailure = failure
      if failure != nil { outcomes.failures += 1 }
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
