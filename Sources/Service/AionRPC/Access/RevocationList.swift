import AionFiles
import AionText

/// Certificates that are refused although they are valid.
///
/// A file has one serial number on each line, and after white space a remark. Empty lines, and
/// those that begin with `#`, are skipped. Line ends and encodings of any editor are accepted
/// (`TextFile`). Numbers are hexadecimal; one of 16 to 40 decimal digits also counts as decimal.
public struct RevocationList: Sendable, Equatable {
  /// The serial numbers of the certificates.
  package private(set) var serials: Set<CertificateSerial> = []
  private var decimals: Set<CertificateSerial> = []

  /// An empty list.
  public init() {}

  /// - Throws: `RevocationFault`, with the first line that cannot be read.
  public init(text: String) throws(RevocationFault) {
    try self.init(bytes: Array(text.utf8))
  }

  init(bytes: [UInt8]) throws(RevocationFault) {
    let lines: [TextLine]
    do throws(TextFault) { lines = try LineReader.lines(of: bytes) } catch {
      throw RevocationFault(line: error.line, complaint: "\(error)")
    }
    for line in lines where !line.isRemark {
      let word = line.words(atMost: 2)[0]
      guard let serial = CertificateSerial(word) else {
        throw RevocationFault(line: line.number, text: String(word.prefix(60)))
      }
      insert(serial)
    }
  }

  /// Whether the certificate of this number is on it.
  public func contains(_ serial: CertificateSerial) -> Bool {
    serials.contains(serial) || decimals.contains(serial)
  }

  /// Adds the certificate of this number.
  public mutating func insert(_ serial: CertificateSerial) {
    serials.insert(serial)
    if let decimal = serial.asDecimal { decimals.insert(decimal) }
  }
}

/// Why a list cannot be read: a line of it has no serial number, or is not text.
public struct RevocationFault: Error, Hashable, Sendable, CustomStringConvertible {
  /// The number of the line, from 1; 0 if the fault concerns the whole file.
  public var line: Int
  /// The word that was found instead; empty when there is none.
  public var text: String
  /// The complaint, when it is not about that word.
  private let complaint: String?

  init(line: Int, text: String) {
    self.line = line
    self.text = text
    complaint = nil
  }

  init(line: Int, complaint: String) {
    self.line = line
    text = ""
    self.complaint = complaint
  }

  public var description: String {
    complaint
      ?? "line \(line), '\(text)', is not the serial number of a certificate in hexadecimal"
  }
}

extension RevocationList {
  /// Reads a file.
  ///
  /// - Throws: `TLSFault.notARevocationList`: without a readable list no certificate is trusted.
  public init(file: String) throws(TLSFault) {
    let bytes: [UInt8]
    do throws(TextFileFault) {
      bytes = try TextFile.utf8(of: file, atMost: TextFile.listLimit)
    } catch {
      guard case .tooLong = error else { throw .notARevocationList(file: file, nil) }
      let complaint = "longer than \(TextFile.listLimit), the most that is read"
      throw .notARevocationList(file: file, RevocationFault(line: 0, complaint: complaint))
    }
    do throws(RevocationFault) { try self.init(bytes: bytes) } catch {
      throw .notARevocationList(file: file, error)
    }
  }
}
