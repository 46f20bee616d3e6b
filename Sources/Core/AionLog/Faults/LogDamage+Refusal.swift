import AionModel

// The refusal of a directory whose files can be read. The public faults gain no case, so it travels
// as a finding whose reason has a known beginning.

extension LogFault {
  package static func refusing(_ path: String, because reason: String, advice: String) -> LogFault {
    let text = "\(LogDamage.Finding.refusalPrefix)\(reason). \(advice)"
    return .damaged(
      LogDamage(file: path, offset: .zero, after: .zero, finding: .undecodableRecord(reason: text)))
  }

  /// The reason that `refusing` was given, for a program with advice of its own.
  package var refusal: String? {
    guard case .damaged(let damage) = self else { return nil }
    return damage.finding.refusal.map { String($0.prefix { $0 != "." }) }
  }
}

extension LogDamage.Finding {
  fileprivate static let refusalPrefix = "refused: "

  /// The reason and the advice.
  var refusal: String? {
    guard case .undecodableRecord(let text) = self, text.hasPrefix(Self.refusalPrefix) else {
      return nil
    }
    return String(text.dropFirst(Self.refusalPrefix.count))
  }
}
