import AionModel
import AionOutput
import AionRPC
import ArgumentParser

extension Certificates {
  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list",
      abstract: "List the certificates in a directory, with their problems.")

    @Option(name: .shortAndLong, help: "The directory with the files.", completion: .directory)
    var directory = "certs"
    @OptionGroup var printing: Printing

    func run() async throws {
      let folder = CertificateFolder(path: directory)
      let (names, revoked) = try explained { () throws(CertificateFault) in
        (try folder.certificates(), try folder.revoked())
      }
      // Without the authority's certificate there is nothing to compare with.
      let authorities = try? Authorities(file: folder.authority.certificate)
      var sheet = Sheet("name", "holder", "hosts", "from", "until", "days", "serial", "problem")
      for name in names {
        let certificate: Certificate
        do throws(TLSFault) { certificate = try Certificate(file: folder.certificate(name)) } catch
        {
          sheet.add(.text(name), .none, .none, .none, .none, .none, .none, .text("\(error)"))
          continue
        }
        let chain = try? authorities?.chain(ofFile: folder.certificate(name))
        sheet.add(
          .text(name),
          .text(name == CertificateFolder.authorityName ? "authority" : "\(certificate.claims)"),
          .list(certificate.hosts), .text(certificate.notBefore.day),
          .text(certificate.notAfter.day), .number(certificate.notAfter.daysLeft),
          .text(certificate.serial.description),
          Sheet.Cell(
            revoked.contains(certificate.serial)
              ? "it is revoked" : problem(of: certificate, chain, key: folder.key(name))))
      }
      printing.print(sheet)
    }

    private func problem(
      of certificate: Certificate, _ chain: CertificateChain?, key: String
    ) -> String? {
      let now = WallTime.now
      if now > certificate.notAfter { return "it has expired" }
      if now < certificate.notBefore { return "it is not valid yet" }
      if chain?.isTrusted == false { return "it is from another authority than ca.pem" }
      if let chain, now > chain.firstToExpire.notAfter { return "its authority has expired" }
      // A key may be kept elsewhere. Then there is nothing to check.
      guard let mode = NamedFile.permissions(of: key), mode & 0o077 != 0 else { return nil }
      return "others can read its key: chmod 600 \(key)"
    }
  }
}
