package import AionModel

/// When a certificate ends, and for how long it was issued.
package struct CertificateLife: Hashable, Sendable {
  package let end: WallTime
  package let length: Duration?

  package init(until end: WallTime, length: Duration? = nil) {
    self.end = end
    self.length = length
  }

  package init(of certificate: Certificate) {
    let (start, end) = (certificate.notBefore, certificate.notAfter)
    let seconds = [start, end].map { $0.nanosecondsSince1970 / 1_000_000_000 }
    self.init(until: end, length: .seconds(seconds[1] - seconds[0]))
  }

  /// Whether it is time to warn: in its last quarter, but no earlier than `notice` before its end.
  /// Tools such as cert-manager renew after two thirds, and so cause no warning.
  package func isEnding(at now: WallTime, within notice: Duration) -> Bool {
    end < now.later(by: min(notice, length.map { $0 / 4 } ?? notice))
  }

  package static func later(_ one: Self, _ other: Self) -> Self {
    one.end < other.end ? other : one
  }
}
