package import AionModel
package import AionRPC
import Logging

/// The earliest expiry in the chain of this process's certificate.
package struct CertificateExpiry: Equatable, Sendable {
  let life: CertificateLife
  /// The name of the authority that expires then; nil if the process's own certificate does.
  package var authority: String?

  var time: WallTime { life.end }

  package init(_ life: CertificateLife, authority: String? = nil) {
    self.life = life
    self.authority = authority
  }

  init(_ chain: CertificateChain) {
    let first = chain.firstToExpire
    self.init(CertificateLife(of: first), authority: first == chain.leaf ? nil : first.name)
  }

  private static let notice = Duration.seconds(30 * 86_400)

  /// nil until it has passed.
  package func problem(at now: WallTime) -> String? {
    guard now > time else { return nil }
    return "\(subject) has expired on \(time), so new connections fail; \(advice)"
  }

  /// The problem, or before it a warning in the last 30 days, or the last quarter.
  package func warning(at now: WallTime) -> String? {
    guard life.isEnding(at: now, within: Self.notice) else { return nil }
    return problem(at: now) ?? "\(subject) expires soon, on \(time); \(advice)"
  }

  private var advice: String {
    "renew it (aionctl certs renew\(authority == nil ? "" : " ca")), and replace the file"
  }

  private var subject: String {
    authority.map { "the authority \"\($0)\" of its certificate" } ?? "its certificate"
  }

  /// Logs the warning, if there is one.
  func log(at now: WallTime, to logger: Logger) {
    guard let warning = warning(at: now) else { return }
    logger.log(level: now > time ? .error : .warning, "\(warning)")
  }

  /// Whether the warning is to be logged again: once for each day that is left or over, which
  /// includes the moment of the expiry.
  package func isDue(at now: WallTime, after earlier: WallTime) -> Bool {
    func day(_ moment: WallTime) -> Double {
      let left = Double(time.nanosecondsSince1970) - Double(moment.nanosecondsSince1970)
      return (left / 86_400e9).rounded(.down)
    }
    return warning(at: now) != nil && (day(now) != day(earlier) || warning(at: earlier) == nil)
  }
}
