/// The result of checking every byte of a data directory.
public struct Verification: Hashable, Sendable, CustomStringConvertible {
  /// Whether nothing is corrupt or known to be missing. An incomplete last batch, as a crash leaves
  /// it, counts as intact.
  public let isIntact: Bool
  /// Whether its member would start on it without the help of others. A snapshot may make up for
  /// corruption, so this can hold although the directory is not intact.
  public let opens: Bool
  /// Each corrupt or incomplete place, with its file and offset.
  public let findings: [String]
  /// The report that `aionlog verify` prints, with what is lost and what to do.
  public let description: String

  init(_ report: VerifyReport) {
    let refusal = report.nextStart.flatMap { $0.outcome == "refuses" ? $0.words : nil }
    isIntact = report.verdict <= .torn && (refusal == nil || report.isFileSystemUnfit == true)
    opens = report.nextStart?.outcome ?? "opens" == "opens" && report.recovery == nil
    findings =
      report.findings.isEmpty ? [refusal].compactMap(\.self) : report.findings.map(\.message)
    description = report.lines.joined(separator: "\n")
  }
}
