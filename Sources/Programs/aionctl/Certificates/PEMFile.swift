import AionFiles
import AionRPC
import SwiftASN1

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// The blocks of a PEM file. Unlike `PEMDocument`, it accepts lines of any length, and keeps the
/// text around a block.
struct PEMFile {
  let text: String

  init(_ path: String) throws(CertificateFault) {
    do throws(TextFileFault) {
      // `pem` adds an empty line, and each renewal would write one more.
      let lines = String(decoding: try TextFile.pem(of: path), as: UTF8.self)
      text = lines.hasSuffix("\n\n") ? String(lines.dropLast()) : lines
    } catch {
      throw .system("\(error)")
    }
  }

  var blocks: [(document: PEMDocument, range: Range<String.Index>)] {
    text.matches(of: #/-----BEGIN ([A-Z0-9 ]+)-----([^\-]*)-----END \1-----/#).compactMap { block in
      Data(base64Encoded: String(block.2.filter { !$0.isWhitespace })).map {
        (PEMDocument(type: String(block.1), derBytes: Array($0)), block.range)
      }
    }
  }
}

extension Certificate {
  /// With a line end.
  var pem: String { PEMDocument(type: "CERTIFICATE", derBytes: encoded).pemString + "\n" }
}
